package io.miso.node.runtime;

/**
 * Where a core is told something, which it handles later, one message after the other. Thread-safe.
 *
 * @param <M> what it is told
 */
@FunctionalInterface
public interface Mailbox<M> {
  void tell(M message);

  /** Tells it, unless the core is known to have {@link Runner#ending ended}; false then. */
  default boolean offer(M message) {
    tell(message);
    return true;
  }
}
