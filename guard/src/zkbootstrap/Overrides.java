package zkbootstrap;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Optional;

/**
 * Repeats the compiler's check of {@code @Override} against the ZooKeeper that is running. The JVM does not report a method
 * that overrides nothing; it only never calls that method.
 */
final class Overrides {
  private static final int OVERRIDABLE = Modifier.PUBLIC | Modifier.PROTECTED;

  private Overrides() {}

  /** Describes the first public or protected instance method of these classes that overrides nothing. */
  static Optional<String> findMissing(Class<?>... subclasses) {
    for (Class<?> subclass : subclasses) {
      for (Method method : subclass.getDeclaredMethods()) {
        if (isOverridable(method) && !isDeclaredIn(subclass.getSuperclass(), method)) {
          return Optional.of(subclass.getSuperclass().getName() + " has no matching method " + method.getName());
        }
      }
    }
    return Optional.empty();
  }

  static void require(Class<?> subclass) throws NoSuchMethodException {
    Optional<String> missing = findMissing(subclass);
    if (missing.isPresent()) {
      throw new NoSuchMethodException(missing.get());
    }
  }

  private static boolean isDeclaredIn(Class<?> type, Method method) {
    try {
      Method declared = type.getDeclaredMethod(method.getName(), method.getParameterTypes());
      return isOverridable(declared) && declared.getReturnType() == method.getReturnType();
    } catch (NoSuchMethodException notHere) {
      return type.getSuperclass() != null && isDeclaredIn(type.getSuperclass(), method);
    }
  }

  private static boolean isOverridable(Method method) {
    int modifiers = method.getModifiers();
    return (modifiers & OVERRIDABLE) != 0 && !Modifier.isStatic(modifiers) && !method.isBridge();
  }
}
