package io.miso.node.engine.types;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.StepResult;
import org.jspecify.annotations.Nullable;

/** The operations on a bounded counter that depend on the replica as well as on the state. */
public final class CounterRules {
  private CounterRules() {}

  /**
   * Returns how much a replica may subtract.
   *
   * @param replica null if this node has not written to the counter
   */
  public static StepResult rights(Crdt<?> state, @Nullable ReplicaId replica) {
    if (!(state instanceof BoundedCounter counter)) {
      return StepResult.of(new Refused(Reason.INVALID, "", "only a BoundedCounter has rights"));
    }
    try {
      return new StepResult.Count(replica == null ? 0 : counter.rights(replica));
    } catch (ArithmeticException e) {
      return StepResult.of(
          new Refused(Reason.OUT_OF_RANGE, "", "the rights do not fit in 64 bits"));
    }
  }

  /** Restates an accepted addition or subtraction; see {@link BoundedCounter#addByProxy}. */
  public static Mutation<BoundedCounter> byProxy(
      BoundedCounter before, BoundedCounter after, ReplicaId replica, ReplicaId proxy)
      throws UpdateRules.RefusedException {
    try {
      return before
          .addByProxy(
              replica, proxy, after.exactValue().subtract(before.exactValue()).longValueExact())
          .orElseThrow();
    } catch (ArithmeticException e) {
      throw new UpdateRules.RefusedException(
          Reason.OUT_OF_RANGE,
          "value",
          "the amount would overflow this node's 64-bit share of the counter");
    }
  }
}
