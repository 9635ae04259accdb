package io.miso.node.engine.types;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import org.jspecify.annotations.Nullable;

/** The read of a bounded counter's rights. It is not a {@link Question}, because it depends on the replica as well as on the state. */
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
}
