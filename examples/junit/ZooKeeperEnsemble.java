import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit Jupiter extension that passes the connect string to each test method with a String parameter. Enable it with
 * {@code @ExtendWith(ZooKeeperEnsemble.class)}. All tests share one ensemble, which stops when the JVM exits.
 */
public class ZooKeeperEnsemble implements ParameterResolver {
    private static Process process;
    private static String connect;

    private static synchronized String start() throws IOException {
        if (connect == null) {
            process =
                new ProcessBuilder("zk-local", "--json").redirectError(ProcessBuilder.Redirect.INHERIT).start();
            String line = process.inputReader().readLine();
            Matcher matcher = Pattern.compile("\"connect\":\"([^\"]*)\"").matcher(line == null ? "" : line);
            if (!matcher.find()) throw new IOException("zk-local failed to start; see its error output");
            connect = matcher.group(1);
        }
        return connect;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == String.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        try {
            return start();
        } catch (IOException error) {
            throw new IllegalStateException(error);
        }
    }
}
