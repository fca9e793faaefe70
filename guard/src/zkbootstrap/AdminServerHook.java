package zkbootstrap;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.function.BiFunction;
import org.apache.zookeeper.server.admin.Command;
import org.apache.zookeeper.server.admin.CommandResponse;
import org.apache.zookeeper.server.admin.Commands;
import org.slf4j.LoggerFactory;

/** Hides the secrets in the two AdminServer commands that print them without authentication. */
final class AdminServerHook {
  private static boolean hasRun;

  private AdminServerHook() {}

  /**
   * Only an enabled AdminServer reads its address, just before it listens. The commands must not be loaded any earlier, because
   * they read their settings once, and would miss those in zoo.cfg.
   */
  static void install() {
    PropertyHooks.add(
        "zookeeper.admin.serverAddress",
        address -> {
          replaceCommands();
          return address;
        });
  }

  private static synchronized void replaceCommands() {
    if (hasRun) {
      return;
    }
    hasRun = true;
    try {
      replace("system_properties", Secrets::hideInProperty);
      replace("initial_configuration", (name, zooCfg) -> Secrets.hideInFile(zooCfg));
    } catch (ReflectiveOperationException | LinkageError | RuntimeException error) {
      LoggerFactory.getLogger(AdminServerHook.class)
          .warn("The AdminServer can show secrets, because the guard does not fit this ZooKeeper build: {}", error.toString());
    }
  }

  /** Changes the table of commands directly, because Commands.registerCommand logs a warning for each name that it replaces. */
  private static void replace(String name, BiFunction<String, String, String> filter) throws ReflectiveOperationException {
    @SuppressWarnings("unchecked")
    Map<String, Command> commands = (Map<String, Command>) Fields.find(Commands.class, "commands").get(null);
    Command original = commands.get(name);
    Command filtered = withFilter(original, filter);
    original.getNames().forEach(alias -> commands.put(alias, filtered));
  }

  /** Uses a proxy instead of a subclass, because the methods of Command differ between releases. */
  private static Command withFilter(Command original, BiFunction<String, String, String> filter) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Object result;
          try {
            result = method.invoke(original, arguments);
          } catch (InvocationTargetException error) {
            throw error.getCause();
          }
          if (result instanceof CommandResponse) {
            applyFilter((CommandResponse) result, filter);
          }
          return result;
        };
    return (Command) Proxy.newProxyInstance(Command.class.getClassLoader(), new Class<?>[] {Command.class}, handler);
  }

  private static void applyFilter(CommandResponse response, BiFunction<String, String, String> filter) {
    // toMap returns a copy.
    for (Map.Entry<String, Object> field : response.toMap().entrySet()) {
      if (field.getValue() instanceof String) {
        String shown = filter.apply(field.getKey(), (String) field.getValue());
        if (!shown.equals(field.getValue())) {
          response.put(field.getKey(), shown);
        }
      }
    }
  }
}
