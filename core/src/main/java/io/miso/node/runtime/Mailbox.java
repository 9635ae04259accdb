package io.miso.node.runtime;

/**
 * Where a core is told something, which it handles later, one message after the other. Thread-safe.
 *
 * @param <M> what it is told
 */
@FunctionalInterface
public interface Mailbox<M> {
  void tell(M message);
}
