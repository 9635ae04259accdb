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
import io.miso.node.settings.NodeSettings;
import java.math.BigInteger;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The counter that refuses to fall below 0. A node can subtract only as much as it has rights. */
final class BoundedCounterType extends CounterType<BoundedCounter> {

  private static final String TO_ITSELF = "a node cannot transfer rights to itself";

  private final UpdateHandler<BoundedCounter> add = counting(BoundedCounterType::add);
  private final UpdateHandler<BoundedCounter> subtract = counting(BoundedCounterType::subtract);
  private final UpdateHandler<BoundedCounter> transfer = counting(BoundedCounterType::transferById);
  private final UpdateHandler<BoundedCounter> transferByName =
      counting(BoundedCounterType::transferByName);
  private final UpdateHandler<BoundedCounter> spread =
      UpdateHandler.of(Effect.WRITE, BoundedCounterType::spread);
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
        case SPREAD -> spread;
        case TRANSFER_BY_NAME -> transferByName;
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
    return gift.keep().isPresent()
        ? counter.giveSurplus(
            replica, gift.to(), gift.era(), gift.total(), gift.keep().getAsLong())
        : counter.give(replica, gift.to(), gift.era(), gift.total());
  }

  private static Mutation<BoundedCounter> spread(
      BoundedCounter counter, Update.Spread update, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    List<ReplicaId> runners = scope.recipients().runners();
    try {
      return switch (update.mode()) {
        case ONCE -> counter.spread(replica, runners);
        case CONTINUOUSLY -> {
          Mutation<BoundedCounter> started = counter.setSpreading(true, scope.generationMs());
          Mutation<BoundedCounter> moved = started.state().spread(replica, runners);
          yield new Mutation<>(moved.state(), started.delta().join(moved.delta()));
        }
        case STOP -> counter.setSpreading(false, scope.generationMs());
      };
    } catch (ArithmeticException e) {
      throw new RefusedException(
          Reason.OUT_OF_RANGE,
          "",
          "cannot spread the rights: the total transferred to one node would exceed 64 bits");
    }
  }

  private static Mutation<BoundedCounter> transferByName(
      BoundedCounter counter,
      Update.RightsTransferByName transfer,
      ReplicaId replica,
      WriteScope scope)
      throws RefusedException {
    NodeId to = nodeNamed(transfer.to(), scope.recipients());
    return transfer(counter, to, "'" + transfer.to() + "'", transfer.amount(), replica, scope);
  }

  private static NodeId nodeNamed(String name, Recipients recipients) throws RefusedException {
    if (name.isEmpty() || name.length() > NodeSettings.LONGEST_NODE_NAME) {
      throw invalidRecipient(
          "a node name must have 1 to " + NodeSettings.LONGEST_NODE_NAME + " characters");
    }
    List<NodeId> peers = recipients.peersNamed().apply(name);
    boolean isOwn = name.equals(recipients.ownName());
    if (peers.isEmpty()) {
      throw invalidRecipient(
          isOwn
              ? TO_ITSELF
              : "unknown node '" + name
                  + "': no peer of this node has that name. 'miso status' lists the peers.");
    }
    if (peers.size() > 1 || isOwn) {
      throw invalidRecipient("ambiguous node name '" + name + "': it belongs to "
          + (isOwn ? "this node and " : "")
          + peers.stream().map(NodeId::hex).collect(Collectors.joining(" and "))
          + ". Use the node's id instead.");
    }
    return peers.get(0);
  }

  private static Mutation<BoundedCounter> transferById(
      BoundedCounter counter, Update.RightsTransfer transfer, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    return transfer(counter, transfer.to(), transfer.to().hex(), transfer.amount(), replica, scope);
  }

  /** Transfers rights to the id that the other node has just reported, or else to its latest id in the counter. */
  private static Mutation<BoundedCounter> transfer(
      BoundedCounter counter,
      NodeId to,
      String label,
      long amount,
      ReplicaId replica,
      WriteScope scope)
      throws RefusedException {
    positive("amount", amount);
    if (isOn(to, replica)) {
      throw invalidRecipient(TO_ITSELF);
    }
    if (exceedsRights(counter, replica, amount)) {
      throw noRights(counter, replica, amount);
    }
    ReplicaId receiver = Optional.ofNullable(scope.recipients().accepted().get(to))
        .or(() -> counter.latestOn(to.high(), to.low()))
        .orElseThrow(() -> invalidRecipient("cannot transfer rights to node " + label
            + ": it has never used this counter, and it is unknown or unreachable."
            + " Try again when it is connected, or add any amount on that node first."));
    return counter
        .transfer(replica, receiver, amount)
        .orElseThrow(() -> noRights(counter, replica, amount));
  }

  private static RefusedException invalidRecipient(String message) {
    return new RefusedException(Reason.INVALID, "to_node_id", message);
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
