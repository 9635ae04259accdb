package io.miso.node.runtime;

/**
 * An actor's behaviour without Akka. It handles one message at a time, and sends messages and starts timers through its {@link Runner}.
 *
 * @param <M> the type of its messages
 */
public interface Core<M> {
  void handle(M message);

  /** Returns true if handling a {@link Routine} message now would neither read the disk nor take long. Has no effect. */
  default boolean isBrief(M message) {
    return false;
  }

  /** Returns the data that this core stands for, to be shown to operators; empty if its actor's name says enough. */
  default String subject() {
    return "";
  }

  /** Called after the last message. */
  default void stopped() {}
}
