package zkbootstrap;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Repeats the compiler's check of {@code @Override} against the ZooKeeper that is running. The JVM does not report a method
 * that overrides nothing; it only never calls that method.
 */
final class Overrides {
  private static final int OVERRIDABLE = Modifier.PUBLIC | Modifier.PROTECTED;

  private Overrides() {}

  /** Describes the first public or protected instance method of these classes that overrides nothing. */
  static Optional<String> findMissing(Class<?>... subclasses) {
    return findMissing(Arrays.stream(subclasses).flatMap(subclass -> Arrays.stream(subclass.getDeclaredMethods())));
  }

  /** Checks the methods with these names, or all methods if there is no name. */
  static void require(Class<?> subclass, String... names) throws NoSuchMethodException {
    Stream<Method> methods = Arrays.stream(subclass.getDeclaredMethods());
    Optional<String> missing = findMissing(methods.filter(method -> names.length == 0 || Arrays.asList(names).contains(method.getName())));
    if (missing.isPresent()) {
      throw new NoSuchMethodException(missing.get());
    }
  }

  private static Optional<String> findMissing(Stream<Method> methods) {
    return methods
        .filter(method -> isOverridable(method) && !isDeclaredIn(baseOf(method), method))
        .findFirst()
        .map(method -> baseOf(method).getName() + " has no matching method " + method.getName());
  }

  /** The guard's own superclasses are skipped, because their methods can override nothing too. */
  private static Class<?> baseOf(Method method) {
    Class<?> type = method.getDeclaringClass().getSuperclass();
    while (type.getName().startsWith("zkbootstrap.")) {
      type = type.getSuperclass();
    }
    return type;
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
