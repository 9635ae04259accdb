package io.miso.node.runtime;

/**
 * What an actor does, without the actor: it takes one message after the other, and what follows goes out through its {@link Runner}.
 *
 * @param <M> what it is told
 */
public interface Core<M> {
  void handle(M message);

  /** It failed by a bug. Where another one takes its place, that one gets what is in the mailbox. */
  default void failed() {}

  /** It is told nothing more. */
  default void stopped() {}
}
