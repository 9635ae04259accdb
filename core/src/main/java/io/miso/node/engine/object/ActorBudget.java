package io.miso.node.engine.object;

import io.miso.node.engine.loop.Usage;
import io.miso.node.settings.NodeSettings;

/**
 * Decides which objects and CRDTs of a shard get an actor. Without a bound, a function with an object per user would spend most of its time on starting and stopping
 * actors.
 *
 * <p>A write starts actors as long as a token bucket allows it. The more actors there are, the more recent operations their CRDT needs, so the remaining places go to
 * the most used. An actor is never displaced; it stops when it is idle.
 *
 * <p>A refused start also takes a fraction of a token. If the demand far exceeds the rate, the bucket thus stays empty, and only busy CRDTs get actors. Otherwise an
 * arbitrary few would get actors that stop before their next operation.
 */
final class ActorBudget {
  /** Only a bounded counter that has to wait for rights exceeds this. */
  static final int MAX_ACTORS = 10_000;

  /** The capacity of the bucket. Each time this many more actors run, the required number of operations doubles. */
  static final int BURST = 1_000;

  static final int STARTS_PER_SECOND = 50;

  private static final long MS_PER_START = 1_000 / STARTS_PER_SECOND;

  private static final long MS_PER_REFUSAL = MS_PER_START / 10;

  private final NodeSettings.Engine settings;
  private int actors;

  /** The time at which the bucket is full again. */
  private long refilledAtMs = Long.MIN_VALUE;

  ActorBudget(NodeSettings.Engine settings) {
    this.settings = settings;
  }

  /** Returns true if a {@link Usage} is continuous. Its operations pay for the start, so it needs no token. */
  boolean admitsBusy(int usage) {
    return Usage.count(usage) >= settings.activateAfter() && actors < MAX_ACTORS;
  }

  /** Takes the tokens for the actors of a CRDT that a function has written. Returns false if the CRDT stays passivated. */
  boolean admitsWritten(int usage, int starts, long nowMs) {
    if (!settings.activatesOnWrite()
        || actors + starts > MAX_ACTORS
        || Usage.count(usage) < 1 << (actors / BURST)) {
      return false;
    }

    long emptyMs = nowMs + BURST * MS_PER_START;
    long nextMs = Math.max(nowMs, refilledAtMs) + starts * MS_PER_START;
    boolean hasTokens = nextMs <= emptyMs;
    refilledAtMs = hasTokens ? nextMs : Math.min(emptyMs, refilledAtMs + starts * MS_PER_REFUSAL);
    return hasTokens;
  }

  void started() {
    actors++;
  }

  void stopped() {
    assert actors > 0 : "more actors have stopped than started";
    actors--;
  }
}
