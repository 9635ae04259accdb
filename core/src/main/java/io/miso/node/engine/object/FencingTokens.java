package io.miso.node.engine.object;

import io.miso.crdt.CrdtType;
import io.miso.crdt.MaxRegister;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Changes;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.Condition;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Issues the fencing tokens of locks. They follow the clock, so that they keep growing if a lock's
 * fence is deleted or loses writes (docs/adr/0060-conditions.md). Thread-safe.
 */
public final class FencingTokens {
  private static final Step REQUEST = new Step.Change(new Update.CounterAdd(1));

  private final NodeClock clock;
  private final AtomicLong last = new AtomicLong();

  FencingTokens(NodeClock clock) {
    this.clock = clock;
  }

  /** Returns true if a step asks for a token: it adds 1 to a fence, which no other register accepts. */
  public static boolean isRequest(String name, CrdtType type, Step step) {
    return type == CrdtType.MAX_REGISTER
        && name.startsWith(Condition.FENCE_PREFIX)
        && step.equals(REQUEST);
  }

  /** Assigns the next token to a fence, and returns it as a count. */
  public StepResult issue(Changes fence) {
    long micros = TimeUnit.MILLISECONDS.toMicros(clock.millis());
    long token = last.updateAndGet(before -> Math.max(before + 1, micros));
    if (((MaxRegister) fence.visible()).value().orElse(null) instanceof Value.Whole stored) {
      token = Math.max(token, stored.value() + 1);
    }
    StepResult result = fence.perform(new Step.Change(new Update.RegisterAssign(Value.of(token))));
    return result instanceof StepResult.Refused ? result : new StepResult.Count(token);
  }
}
