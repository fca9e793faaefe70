package zkbootstrap;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** A part of the guard that leaves its job to ZooKeeper, with one warning, once it has turned out not to fit this build. */
final class OptionalPart {
  interface Check {
    void run() throws ReflectiveOperationException;
  }

  interface Step<T> {
    T run() throws ReflectiveOperationException;
  }

  private final String name;
  private final AtomicBoolean isEnabled = new AtomicBoolean(true);

  OptionalPart(String name) {
    this.name = name;
  }

  boolean isEnabled() {
    return isEnabled.get();
  }

  void check(Check check) {
    get(
        () -> {
          check.run();
          return null;
        });
  }

  /** Returns the result of the step, or nothing if that is null or this part is disabled. A failure disables this part. */
  <T> Optional<T> get(Step<T> step) {
    try {
      return isEnabled() ? Optional.ofNullable(step.run()) : Optional.empty();
    } catch (ReflectiveOperationException | LinkageError | RuntimeException error) {
      disable(error);
      return Optional.empty();
    }
  }

  void disable(Throwable cause) {
    if (isEnabled.getAndSet(false)) {
      ElectionHook.warnDisabled(name, cause);
    }
  }
}
