package io.miso.node.runtime;

/**
 * The mailbox of a {@link Core}, which handles the messages later, one at a time. Thread-safe.
 *
 * @param <M> the type of its messages
 */
@FunctionalInterface
public interface Mailbox<M> {
  void tell(M message);
}
