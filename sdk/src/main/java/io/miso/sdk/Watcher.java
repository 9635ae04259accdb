package io.miso.sdk;

/**
 * Receives the notifications of a watch. The SDK makes one call at a time, on a thread that other
 * watchers do not wait for, so a watcher can block and can call the SDK. A slow watcher skips
 * intermediate values and always receives the latest. If a method throws, the exception goes to the
 * thread's uncaught exception handler and the watch continues.
 *
 * @param <V> the type of the notifications
 */
@FunctionalInterface
public interface Watcher<V> {

  /** Called with the initial value, and then whenever the value differs from the previous one. */
  void changed(V value);

  /** Called once after all initial values have been reported, before any later change. */
  default void complete() {}

  /**
   * Called if a value cannot be read, for example because it contains elements of another type than
   * requested. The watch continues.
   *
   * @throws MisoException the given exception, by default
   */
  default void unreadable(MisoException why) {
    throw why;
  }

  /** Alias of {@link #unreadable}. Override only one of the two. */
  default void untold(MisoException why) {
    unreadable(why);
  }

  /**
   * Called if the node rejects or terminates the watch. No further notifications follow. A broken
   * connection does not end a watch; it resumes after the reconnect.
   *
   * @throws MisoException the given exception, by default
   */
  default void ended(MisoException why) {
    throw why;
  }
}
