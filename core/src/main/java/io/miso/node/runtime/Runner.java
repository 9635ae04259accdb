package io.miso.node.runtime;

import java.time.Duration;
import java.util.function.Function;

/**
 * Who runs a core. Any thread may tell the core something; all else is for the core itself.
 *
 * @param <M> what the core is told
 */
public interface Runner<M> extends Mailbox<M> {
  /**
   * Tells the core something later.
   *
   * @param timer a later call for the same one takes the place of this
   */
  void tellAfter(Object timer, Duration delay, M message);

  /** Tells it the same again and again, each time so long after the time before. */
  void tellEvery(Object timer, Duration interval, M message);

  /** Like {@link #tellAfter}, whose message may come 20 ms late. This one is late by about a millisecond, and costs more. */
  default void tellAfterExactly(Object timer, Duration delay, M message) {
    tellAfter(timer, delay, message);
  }

  /** From now on nothing comes of the timer. */
  void cancel(Object timer);

  /** Starts another core, which may end, or fail, without this one. */
  <N> Mailbox<N> start(String name, Function<Runner<N>, Core<N>> other);

  /** Starts another core; where that fails, this one fails as well. */
  <N> Mailbox<N> startVital(String name, Function<Runner<N>, Core<N>> other);

  /** Lets a core from {@link #startVital} stop without failing this one. */
  default void unwatch(Mailbox<?> vital) {}

  /** Tells the core something once another one has ended, for whatever reason. */
  void whenOver(Mailbox<?> other, M message);

  /** The core has nothing more to do after this message. */
  void stop();
}
