package io.miso.node.engine.types;

import io.miso.crdt.Crdt;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.MVRegister;
import io.miso.crdt.MaxRegister;
import io.miso.crdt.MinRegister;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.identity.HybridClock;
import io.miso.node.operation.Outcome.Reason;

/** What updates do to registers. */
record RegisterRules(ValueLimits sizes, HybridClock clock) {

  Mutation<? extends Crdt<?>> assign(Crdt<?> state, Value value, ReplicaId replica)
      throws RefusedException {
    sizes.checkValue(value);
    return switch (state.type()) {
      case MV_REGISTER -> ((MVRegister) state).assign(replica, value);
      case MAX_REGISTER -> ((MaxRegister) state).write(replica, value);
      case MIN_REGISTER -> ((MinRegister) state).write(replica, value);
      default -> stamped((LWWRegister) state, value, replica);
    };
  }

  /**
   * The clock of the node follows what is replaced, so that assignments of other registers that come after it here are later as well. It does
   * not follow each state that is joined: what is never written here orders nothing.
   */
  private Mutation<LWWRegister> stamped(LWWRegister register, Value value, ReplicaId replica)
      throws RefusedException {
    register.latest().ifPresent(latest -> clock.follow(latest.stamp()));
    try {
      return register.assign(replica, clock.next(), value);
    } catch (ArithmeticException e) {
      throw new RefusedException(
          Reason.OUT_OF_RANGE,
          "value",
          "the register's timestamp has reached its maximum; delete the register, then assign it again");
    }
  }
}
