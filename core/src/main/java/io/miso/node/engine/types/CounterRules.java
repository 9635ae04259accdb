package io.miso.node.engine.types;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.GCounter;
import io.miso.crdt.Mutation;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update.RightsTransfer;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What updates do to counters. */
public final class CounterRules {
  private CounterRules() {}

  static Mutation<? extends Crdt<?>> add(
      Crdt<?> state, long amount, ReplicaId replica, LongSupplier beginsAtMs)
      throws RefusedException {
    positive("value", amount);
    try {
      if (state instanceof GCounter counter) {
        return counter.add(replica, amount);
      }
      if (state instanceof PNCounter counter) {
        return counter.add(replica, amount);
      }
      long nowMs = state.isEmpty() ? beginsAtMs.getAsLong() : 0;
      return ((BoundedCounter) state).increment(replica, amount, nowMs);
    } catch (ArithmeticException e) {
      throw overflow();
    }
  }

  static Mutation<? extends Crdt<?>> subtract(Crdt<?> state, long amount, ReplicaId replica)
      throws RefusedException {
    positive("value", amount);
    try {
      if (state instanceof PNCounter counter) {
        return counter.subtract(replica, amount);
      }
      BoundedCounter bounded = (BoundedCounter) state;
      return bounded
          .decrement(replica, amount)
          .orElseThrow(() -> noRights(bounded, replica, amount));
    } catch (ArithmeticException e) {
      throw overflow();
    }
  }

  /** To the latest copy of the counter on the other node that has written to it, as far as is known here. */
  static Mutation<BoundedCounter> transfer(
      BoundedCounter counter, RightsTransfer transfer, ReplicaId replica) throws RefusedException {
    long amount = positive("amount", transfer.amount());
    NodeId to = transfer.to();
    if (isOn(to, replica)) {
      throw new RefusedException(
          Reason.INVALID, "to_node_id", "a node cannot transfer rights to itself");
    }
    if (exceedsRights(counter, replica, amount)) {
      throw noRights(counter, replica, amount);
    }
    ReplicaId receiver = latestOn(to, counter)
        .orElseThrow(
            () -> new RefusedException(
                Reason.INVALID,
                "to_node_id",
                "cannot transfer rights to node " + to
                    + ": this node has seen no write by it to this counter. Add any amount on that node first."));
    try {
      return counter
          .transfer(replica, receiver, amount)
          .orElseThrow(() -> noRights(counter, replica, amount));
    } catch (ArithmeticException e) {
      throw overflow();
    }
  }

  /** What a copy may subtract. */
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

  private static Optional<ReplicaId> latestOn(NodeId node, BoundedCounter counter) {
    ReplicaId highest = new ReplicaId(node.high(), node.low(), Long.MAX_VALUE);
    return Optional.ofNullable(counter.replicas().floor(highest)).filter(id -> isOn(node, id));
  }

  private static boolean isOn(NodeId node, ReplicaId replica) {
    return replica.nodeHigh() == node.high() && replica.nodeLow() == node.low();
  }

  private static boolean exceedsRights(BoundedCounter counter, ReplicaId replica, long amount) {
    try {
      return counter.rights(replica) < amount;
    } catch (ArithmeticException e) {
      return false; // beyond 64 bits
    }
  }

  private static RefusedException noRights(BoundedCounter counter, ReplicaId replica, long amount) {
    return new RefusedException(
        Reason.RIGHTS,
        "value",
        "insufficient rights: this node has " + counter.rights(replica) + " and needs " + amount
            + "; reachable peers do not have enough either, or did not respond in time");
  }

  private static RefusedException overflow() {
    return new RefusedException(
        Reason.OUT_OF_RANGE,
        "value",
        "the amount would overflow this node's 64-bit share of the counter");
  }

  private static long positive(String field, long amount) throws RefusedException {
    if (amount <= 0) {
      throw new RefusedException(
          Reason.INVALID, field, "the amount must be above 0, not " + amount);
    }
    return amount;
  }
}
