package io.miso.node.engine.types;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.parts.CounterCodec;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Update;
import java.math.BigInteger;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The counter that never falls below 0. A node can subtract only as much as it has rights. */
final class BoundedCounterType extends CounterType<BoundedCounter> {

  private final UpdateHandler<BoundedCounter> add = counting(BoundedCounterType::add);
  private final UpdateHandler<BoundedCounter> subtract = counting(BoundedCounterType::subtract);
  private final UpdateHandler<BoundedCounter> transfer = counting(BoundedCounterType::transfer);
  private final UpdateHandler<BoundedCounter> give =
      UpdateHandler.of(Effect.WRITE, BoundedCounterType::give);

  @Override
  public @Nullable UpdateHandler<BoundedCounter> handler(Update update) {
    if (update instanceof Update.OfCounter counter) {
      return switch (counter.kind()) {
        case ADD -> add;
        case SUBTRACT -> subtract;
      };
    }
    if (update instanceof Update.OfRights rights) {
      return switch (rights.kind()) {
        case TRANSFER -> transfer;
        case GIFT -> give;
        case SPREAD -> null;
      };
    }
    return null;
  }

  @Override
  public boolean isBlind(Update update) {
    return false;
  }

  @Override
  public boolean canExpire() {
    return false;
  }

  @Override
  long value(BoundedCounter state) {
    return state.value();
  }

  @Override
  BigInteger exactValue(BoundedCounter state) {
    return state.exactValue();
  }

  /** Returns the replicas of the latest generation. Earlier generations have their own tables. */
  @Override
  public Set<ReplicaId> replicaTable(BoundedCounter state) {
    Set<ReplicaId> latest = new HashSet<>();
    state.rows().forEach((replica, row) -> {
      latest.add(replica);
      latest.addAll(row.given().keySet());
    });
    return latest;
  }

  @Override
  public void encode(BoundedCounter state, StateWriter writer, CrdtState.Builder encoded) {
    encoded.setBoundedCounter(CounterCodec.encode(state, writer));
  }

  @Override
  public BoundedCounter decode(CrdtState encoded, StateReader reader) {
    return CounterCodec.decode(encoded.getBoundedCounter(), reader.table());
  }

  private static Mutation<BoundedCounter> add(
      BoundedCounter counter, Update.CounterAdd update, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    long amount = positive("value", update.amount());
    return counter.increment(
        replica, amount, counter.isEmpty() ? scope.generationMs().getAsLong() : 0);
  }

  private static Mutation<BoundedCounter> subtract(
      BoundedCounter counter, Update.CounterSubtract update, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    long amount = positive("value", update.amount());
    return counter.decrement(replica, amount).orElseThrow(() -> noRights(counter, replica, amount));
  }

  private static Mutation<BoundedCounter> give(
      BoundedCounter counter, Update.RightsGift gift, ReplicaId replica, WriteScope scope) {
    return counter.give(replica, gift.to(), gift.era(), gift.total());
  }

  /** Transfers rights to the latest replica of the other node that is known to have written to the counter. */
  private static Mutation<BoundedCounter> transfer(
      BoundedCounter counter, Update.RightsTransfer transfer, ReplicaId replica, WriteScope scope)
      throws RefusedException {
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
    return counter
        .transfer(replica, receiver, amount)
        .orElseThrow(() -> noRights(counter, replica, amount));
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
      return false; // rights beyond 64 bits cover any amount
    }
  }

  private static RefusedException noRights(BoundedCounter counter, ReplicaId replica, long amount) {
    return new RefusedException(
        Reason.RIGHTS,
        "value",
        "insufficient rights: this node has " + counter.rights(replica) + " and needs " + amount
            + "; reachable peers do not have enough either, or did not respond in time");
  }
}
