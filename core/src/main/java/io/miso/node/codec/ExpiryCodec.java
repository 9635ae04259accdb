package io.miso.node.codec;

import io.miso.crdt.CausalContext;
import io.miso.crdt.Expiries;
import io.miso.crdt.Expiries.Expiry;
import io.miso.crdt.MVRegister;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** When a state is over, with replicas of its own: those of the state are none but its writers. */
final class ExpiryCodec {
  private ExpiryCodec() {}

  static io.miso.grpc.replication.v1.Expiries encode(Expiries expiries) {
    Set<ReplicaId> replicas = new HashSet<>();
    for (Expiry each : expiries.all()) {
      replicas.add(each.id());
      replicas.addAll(each.replicas());
      replicas.addAll(each.moment().context().replicas());
    }
    ReplicaTable table = ReplicaTable.of(replicas);
    io.miso.grpc.replication.v1.Expiries.Builder all =
        io.miso.grpc.replication.v1.Expiries.newBuilder().addAllReplicas(table.encode());
    for (Expiry each : expiries.all()) {
      all.addAll(io.miso.grpc.replication.v1.Expiry.newBuilder()
          .setId(table.indexOf(each.id()))
          .addAllReplicas(each.replicas().stream().map(table::indexOf).toList())
          .addAllContext(CausalCodec.encode(each.moment().context(), table))
          .addAllMoments(CausalCodec.encode(each.moment().liveDots(), table, Forms.PLAIN))
          .setUntilMs(each.untilMs()));
    }
    return all.build();
  }

  static Expiries decode(io.miso.grpc.replication.v1.Expiries encoded) {
    ReplicaTable table = ReplicaTable.decode(encoded.getReplicasList());
    List<Expiry> all = new ArrayList<>();
    for (io.miso.grpc.replication.v1.Expiry each : encoded.getAllList()) {
      CausalContext context = CausalCodec.decodeContext(each.getContextList(), table, true);
      MVRegister moment =
          MVRegister.of(CausalCodec.decode(each.getMomentsList(), table, Forms.PLAIN), context);
      if (!moment.values().stream().allMatch(Value.Whole.class::isInstance)) {
        throw new IllegalArgumentException("an expiry time is not an integer");
      }
      List<ReplicaId> replicas = each.getReplicasList().stream().map(table::get).toList();
      ReplicaTable.requireAscending(replicas, "replicas of an expiry record");
      all.add(new Expiry(table.get(each.getId()), replicas, moment, each.getUntilMs()));
    }
    ReplicaTable.requireAscending(all.stream().map(Expiry::id).toList(), "expiries");
    if (all.isEmpty()) {
      throw new IllegalArgumentException("the list of expiry records is empty");
    }
    table.requireAllUsed();
    return Expiries.of(all);
  }
}
