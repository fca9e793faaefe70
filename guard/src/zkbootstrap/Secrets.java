package zkbootstrap;

import java.io.IOException;
import java.io.StringReader;
import java.util.Arrays;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Hides each value that contains a secret by the toolkit's definition. */
final class Secrets {
  private static final String HIDDEN = "[hidden]";
  private static final Pattern SECRET = Pattern.compile(SecretPattern.SOURCE, Pattern.CASE_INSENSITIVE);
  /** A line break that follows a backslash continues the entry. */
  private static final Pattern END_OF_ENTRY = Pattern.compile("(?<!\\\\|\\\\\r)\n");

  private Secrets() {}

  static String hideInProperty(String name, String value) {
    return isSecret(name, value) ? HIDDEN : value;
  }

  /** The text has the syntax of zoo.cfg. Everything but the entries and comments with a secret stays as it is. */
  static String hideInFile(String text) {
    return Arrays.stream(END_OF_ENTRY.split(text, -1)).map(Secrets::hideInEntry).collect(Collectors.joining("\n"));
  }

  /** The text is parsed, because Properties allows escapes in a key, and a space as the separator. */
  private static String hideInEntry(String text) {
    Properties entries = new Properties();
    try {
      entries.load(new StringReader(text));
    } catch (IOException | IllegalArgumentException unreadable) {
      return "# " + HIDDEN;
    }
    boolean hasSecret =
        SECRET.matcher(text).find()
            || entries.stringPropertyNames().stream().anyMatch(key -> isSecret(key, entries.getProperty(key)));
    if (!hasSecret) {
      return text;
    }
    return entries.isEmpty()
        ? "# " + HIDDEN
        : entries.stringPropertyNames().stream().map(key -> key + "=" + HIDDEN).collect(Collectors.joining("\n"));
  }

  private static boolean isSecret(String name, String value) {
    return SECRET.matcher(name + "=" + value).find();
  }
}
