package io.miso.node.engine.object;

import io.miso.crdt.CrdtType;
import io.miso.crdt.GCounter;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.Condition;
import io.miso.node.operation.Step;
import io.miso.node.operation.Update;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Raises a lock's counter to the time of each acquisition, so that its tokens keep growing if the
 * counter is deleted or loses writes (docs/adr/0060-conditions.md). Thread-safe.
 */
public final class FencingTokens {
  /** Above the rate at which a node grants locks, and low enough for JavaScript's numbers. */
  private static final long TOKENS_PER_MS = 100;

  private static final Step ACQUISITION = new Step.Change(new Update.CounterAdd(1));

  private final NodeClock clock;
  private final AtomicLong last = new AtomicLong();

  FencingTokens(NodeClock clock) {
    this.clock = clock;
  }

  /** Returns true if a step counts the acquisition of a lock. */
  public static boolean isAcquisition(String name, CrdtType type, Step step) {
    return type == CrdtType.GCOUNTER
        && name.startsWith(Condition.FENCE_PREFIX)
        && step.equals(ACQUISITION);
  }

  /** Returns the step that gives a counter its next token. */
  public Step next(GCounter counter) {
    long floor = clock.millis() * TOKENS_PER_MS;
    long token = last.updateAndGet(before -> Math.max(before + 1, floor));
    return new Step.Change(new Update.CounterAdd(Math.max(1, token - counter.value())));
  }
}
