package io.miso.node.runtime;

import java.time.Duration;
import java.util.function.Function;

/**
 * Runs a {@link Core}. Any thread may send a message; only the core itself may call the other
 * methods.
 *
 * @param <M> the type of the core's messages
 */
public interface Runner<M> extends Mailbox<M> {
  /**
   * Sends the core a message after a delay. It is late by about a millisecond, or by up to 100 ms if the delay exceeds half a second.
   *
   * @param timer the timer's key; a later call with the same key replaces this timer
   */
  void tellAfter(Object timer, Duration delay, M message);

  /** Sends the core a message repeatedly, with a fixed delay between messages. */
  void tellEvery(Object timer, Duration interval, M message);

  /** Cancels a timer. None of its messages is handled afterwards. */
  void cancel(Object timer);

  /** Starts another core, which may stop or fail independently of this one. */
  <N> Mailbox<N> start(String name, Function<Runner<N>, Core<N>> other);

  /**
   * Like {@link #start}, for a core that handles its {@linkplain Core#isBrief brief} messages on the event loop of the peers' sockets, and the others on a worker. All messages
   * keep their order, and never overlap. The core must not use the loop's state, and a brief message must not start or watch other cores.
   */
  <N> Mailbox<N> startOnLoop(String name, Function<Runner<N>, Core<N>> other);

  /** Returns true while a core from {@link #startOnLoop} handles a message on the event loop. */
  boolean isOnLoop();

  /** Starts another core whose failure also fails this one. */
  <N> Mailbox<N> startVital(String name, Function<Runner<N>, Core<N>> other);

  /** Like {@link #startVital(String, Function)}, for a core whose protocol has a behaviour of its own in Akka. */
  default <N> Mailbox<N> startVital(
      String name, Class<N> protocol, Function<Runner<N>, Core<N>> other) {
    return startVital(name, other);
  }

  /** Lets a core from {@link #startVital} stop without failing this one. */
  default void unwatch(Mailbox<?> vital) {}

  /** Sends the core a message once another core has stopped, for any reason. */
  void whenOver(Mailbox<?> other, M message);

  /** Stops the core after the current message. */
  void stop();
}
