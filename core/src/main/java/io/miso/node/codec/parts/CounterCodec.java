package io.miso.node.codec.parts;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CounterEntry;
import io.miso.crdt.EscrowRow;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.BoundedCounterState;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.replication.v1.Gift;
import io.miso.grpc.replication.v1.PnCounterState;
import io.miso.grpc.replication.v1.Tally;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encodes and decodes counters. */
public final class CounterCodec {

  private CounterCodec() {}

  public static PnCounterState encode(PNCounter counter, ReplicaTable table) {
    PnCounterState.Builder state = PnCounterState.newBuilder();
    if (!counter.additions().isEmpty()) {
      state.setAdded(encode(counter.additions(), table));
    }
    if (!counter.subtractions().isEmpty()) {
      state.setSubtracted(encode(counter.subtractions(), table));
    }
    return state.build();
  }

  public static PNCounter decode(PnCounterState state, ReplicaTable table) {
    if ((state.hasAdded() && state.getAdded().getEntriesCount() == 0)
        || (state.hasSubtracted() && state.getSubtracted().getEntriesCount() == 0)) {
      throw new IllegalArgumentException("an empty side of a counter must be omitted");
    }
    return PNCounter.of(decode(state.getAdded(), table), decode(state.getSubtracted(), table));
  }

  public static Tally encode(List<CounterEntry> entries, ReplicaTable table) {
    Tally.Builder tally = Tally.newBuilder();
    for (CounterEntry entry : entries) {
      tally
          .addEntriesBuilder()
          .setReplica(table.indexOf(entry.replica()))
          .setTotal(entry.total())
          .setRemoved(entry.removed());
    }
    return tally.build();
  }

  public static List<CounterEntry> decode(Tally tally, ReplicaTable table) {
    List<CounterEntry> entries = new ArrayList<>();
    for (io.miso.grpc.replication.v1.CounterEntry entry : tally.getEntriesList()) {
      entries.add(
          new CounterEntry(table.get(entry.getReplica()), entry.getTotal(), entry.getRemoved()));
    }
    ReplicaTable.requireAscending(
        entries.stream().map(CounterEntry::replica).toList(), "entries of a counter");
    return entries;
  }

  /** Encodes the latest generation with the writer's replica table. Earlier generations have their own tables. */
  public static BoundedCounterState encode(BoundedCounter counter, StateWriter writer) {
    ReplicaTable table = writer.table();
    BoundedCounterState.Builder state = BoundedCounterState.newBuilder().setEra(counter.era());
    counter.rows().forEach((replica, row) -> {
      io.miso.grpc.replication.v1.EscrowRow.Builder encoded = state
          .addRowsBuilder()
          .setReplica(table.indexOf(replica))
          .setGranted(row.granted())
          .setSpent(row.spent());
      row.given()
          .forEach((receiver, amount) ->
              encoded.addGiftsBuilder().setReplica(table.indexOf(receiver)).setAmount(amount));
    });
    List<BoundedCounter> beginnings = counter.beginnings();
    for (int i = 0; i < beginnings.size() - 1; i++) {
      state.addEarlier(writer.standalone(beginnings.get(i)));
    }
    return state.build();
  }

  public static BoundedCounter decode(BoundedCounterState state, ReplicaTable table) {
    BoundedCounter latest = decodeLatest(state, table);
    BoundedCounter all = latest;
    List<BoundedCounter> order = new ArrayList<>();
    for (CrdtState earlier : state.getEarlierList()) {
      if (earlier.getBoundedCounter().getEarlierCount() > 0) {
        throw new IllegalArgumentException(
            "an earlier generation of a bounded counter contains further generations");
      }
      ReplicaTable replicas = ReplicaTable.decode(earlier.getReplicasList());
      BoundedCounter one = decodeLatest(earlier.getBoundedCounter(), replicas);
      replicas.requireAllUsed();
      order.add(one);
      all = all.join(one);
    }
    order.add(latest);
    if (order.size() > 1 && !all.beginnings().equals(order)) {
      throw new IllegalArgumentException("generations of a bounded counter are not in order");
    }
    return all;
  }

  private static BoundedCounter decodeLatest(BoundedCounterState state, ReplicaTable table) {
    Map<ReplicaId, EscrowRow> rows = new TreeMap<>();
    List<ReplicaId> order = new ArrayList<>();
    for (io.miso.grpc.replication.v1.EscrowRow row : state.getRowsList()) {
      ReplicaId replica = table.get(row.getReplica());
      order.add(replica);
      rows.put(replica, decode(row, table));
    }
    ReplicaTable.requireAscending(order, "rows of a bounded counter");
    return BoundedCounter.of(state.getEra(), rows);
  }

  private static EscrowRow decode(io.miso.grpc.replication.v1.EscrowRow row, ReplicaTable table) {
    TreeMap<ReplicaId, Long> given = new TreeMap<>();
    List<ReplicaId> order = new ArrayList<>();
    for (Gift gift : row.getGiftsList()) {
      ReplicaId receiver = table.get(gift.getReplica());
      order.add(receiver);
      given.put(receiver, gift.getAmount());
    }
    ReplicaTable.requireAscending(order, "gifts");
    if (row.getGranted() == 0 && row.getSpent() == 0 && given.isEmpty()) {
      throw new IllegalArgumentException("a row of a bounded counter is empty");
    }
    return new EscrowRow(row.getGranted(), row.getSpent(), given);
  }
}
