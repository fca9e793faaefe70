package zkbootstrap;

import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Runs a hook whenever a system property is read. ZooKeeper copies zoo.cfg to the system properties just before it uses
 * them, so a hook sees the final configuration, and leaves the startup sequence, which differs between releases, to ZooKeeper.
 */
final class PropertyHooks extends Properties {
  private static final long serialVersionUID = 1;
  private static final Map<String, UnaryOperator<String>> HOOKS = new ConcurrentHashMap<>();

  static {
    Properties properties = new PropertyHooks();
    properties.putAll(System.getProperties());
    System.setProperties(properties);
  }

  private PropertyHooks() {}

  /** The hook receives the property's value, or null, and returns the value that the reader gets. */
  static void add(String key, UnaryOperator<String> hook) {
    HOOKS.put(key, hook);
  }

  @Override
  public String getProperty(String key) {
    String value = super.getProperty(key);
    UnaryOperator<String> hook = HOOKS.get(key);
    return hook == null ? value : hook.apply(value);
  }
}
