package zkbootstrap;

import java.lang.reflect.Field;

/** Reads ZooKeeper's non-public fields. A class in its package could read some directly, but would not load with a sealed JAR. */
final class Fields {
  private Fields() {}

  static Field find(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  static Object readField(Object owner, String name) throws ReflectiveOperationException {
    return find(owner.getClass(), name).get(owner);
  }
}
