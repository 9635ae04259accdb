package io.miso.node.codec;

import io.miso.crdt.CausalContext;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Lifetime;
import io.miso.crdt.MVRegister;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.Expiries;
import io.miso.grpc.replication.v1.Expiry;
import io.miso.node.codec.parts.CausalCodec;
import io.miso.node.codec.parts.Forms;
import io.miso.node.codec.parts.ReplicaTable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Encodes {@link Deadlines}. They have their own replica table, because a replica can set a deadline without writing. */
final class ExpiryCodec {
  private ExpiryCodec() {}

  static Expiries encode(Deadlines deadlines) {
    Set<ReplicaId> replicas = new HashSet<>();
    for (Lifetime each : deadlines.lifetimes()) {
      replicas.add(each.id());
      replicas.addAll(each.members());
      replicas.addAll(each.deadline().context().replicas());
    }
    ReplicaTable table = ReplicaTable.of(replicas);
    Expiries.Builder encoded = Expiries.newBuilder().addAllReplicas(table.encode());
    for (Lifetime each : deadlines.lifetimes()) {
      encoded.addAll(Expiry.newBuilder()
          .setId(table.indexOf(each.id()))
          .addAllReplicas(each.members().stream().map(table::indexOf).toList())
          .addAllContext(CausalCodec.encode(each.deadline().context(), table))
          .addAllMoments(CausalCodec.encode(each.deadline().liveDots(), table, Forms.PLAIN))
          .setUntilMs(each.keepUntilMs())
          .setStartMs(each.startMs())
          .setDeletions(each.deletions()));
    }
    deadlines.observed().ifPresent(writes -> encoded.setObserved(StateCodec.encode(writes)));
    return encoded.build();
  }

  /** @param type the type of the state that has these deadlines */
  static Deadlines decode(Expiries encoded, CrdtType type) {
    ReplicaTable table = ReplicaTable.decode(encoded.getReplicasList());
    List<Lifetime> lifetimes = new ArrayList<>();
    for (Expiry each : encoded.getAllList()) {
      lifetimes.add(lifetime(each, table));
    }
    ReplicaTable.requireAscending(lifetimes.stream().map(Lifetime::id).toList(), "expiries");
    if (lifetimes.isEmpty()) {
      throw new IllegalArgumentException("the list of expiry records is empty");
    }
    table.requireAllUsed();
    if (!encoded.hasObserved()) {
      return Deadlines.of(lifetimes, null);
    }
    Crdt<?> observed = StateCodec.decodeNested(encoded.getObserved());
    if (observed.type() != type || observed.isEmpty() || !observed.deadlines().isEmpty()) {
      throw new IllegalArgumentException("the observed writes of an expiry record are invalid");
    }
    return Deadlines.of(lifetimes, observed);
  }

  private static Lifetime lifetime(Expiry encoded, ReplicaTable table) {
    CausalContext context = CausalCodec.decodeContext(encoded.getContextList(), table, true);
    MVRegister deadline =
        MVRegister.of(CausalCodec.decode(encoded.getMomentsList(), table, Forms.PLAIN), context);
    if (!deadline.values().stream().allMatch(Value.Whole.class::isInstance)) {
      throw new IllegalArgumentException("an expiry time is not an integer");
    }
    if (encoded.getStartMs() < 0 || encoded.getDeletions() < 0) {
      throw new IllegalArgumentException("an expiry record has a number above 2^63 - 1");
    }
    List<ReplicaId> members = encoded.getReplicasList().stream().map(table::get).toList();
    ReplicaTable.requireAscending(members, "replicas of an expiry record");
    return new Lifetime(
        table.get(encoded.getId()),
        members,
        deadline,
        encoded.getUntilMs(),
        encoded.getStartMs(),
        encoded.getDeletions());
  }
}
