package io.miso.node.codec.record;

import static io.miso.node.codec.record.StateDecoder.require;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.BoundedCounter;
import io.miso.crdt.EscrowRow;
import io.miso.crdt.ReplicaId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A bounded counter in the encoding of {@link StateEncoder}.
 *
 * <pre>
 * generations: count, (era, count, row*)*
 * row:         index, granted, spent, count, (index of the receiver, amount)*
 * </pre>
 */
final class EscrowContent {

  private EscrowContent() {}

  static void write(BoundedCounter counter, StateEncoder encoder, RecordBuffer out) {
    List<BoundedCounter> generations = counter.beginnings();
    out.putVarint(generations.size());
    for (BoundedCounter generation : generations) {
      out.putVarint(generation.era()).putVarint(generation.rows().size());
      generation.rows().forEach((replica, row) -> {
        out.putVarint(encoder.indexOf(replica)).putVarint(row.granted()).putVarint(row.spent());
        out.putVarint(row.given().size());
        row.given()
            .forEach(
                (receiver, amount) -> out.putVarint(encoder.indexOf(receiver)).putVarint(amount));
      });
    }
  }

  static BoundedCounter read(CodedInputStream in, StateDecoder decoder) throws IOException {
    List<BoundedCounter> generations = new ArrayList<>(1);
    for (long left = in.readRawVarint64(); left > 0; left--) {
      generations.add(BoundedCounter.of(in.readRawVarint64(), readRows(in, decoder)));
    }
    BoundedCounter all = generations.isEmpty() ? BoundedCounter.empty() : join(generations);
    require(
        generations.size() < 2 || all.beginnings().equals(generations),
        "the generations of a bounded counter are not in order");
    return all;
  }

  /** Joins halves, because a join takes time in proportion to both sides. */
  private static BoundedCounter join(List<BoundedCounter> some) {
    int half = some.size() / 2;
    return half == 0
        ? some.get(0)
        : join(some.subList(0, half)).join(join(some.subList(half, some.size())));
  }

  private static NavigableMap<ReplicaId, EscrowRow> readRows(
      CodedInputStream in, StateDecoder decoder) throws IOException {
    NavigableMap<ReplicaId, EscrowRow> rows = new TreeMap<>();
    for (long left = in.readRawVarint64(); left > 0; left--) {
      ReplicaId replica = readNextReplica(in, decoder, rows);
      EscrowRow row =
          new EscrowRow(in.readRawVarint64(), in.readRawVarint64(), readGifts(in, decoder));
      require(
          row.granted() > 0 || row.spent() > 0 || !row.given().isEmpty(),
          "a row of a bounded counter is empty");
      rows.put(replica, row);
    }
    return rows;
  }

  private static NavigableMap<ReplicaId, Long> readGifts(CodedInputStream in, StateDecoder decoder)
      throws IOException {
    NavigableMap<ReplicaId, Long> gifts = new TreeMap<>();
    for (long left = in.readRawVarint64(); left > 0; left--) {
      gifts.put(readNextReplica(in, decoder, gifts), in.readRawVarint64());
    }
    return gifts;
  }

  private static ReplicaId readNextReplica(
      CodedInputStream in, StateDecoder decoder, NavigableMap<ReplicaId, ?> earlier)
      throws IOException {
    ReplicaId replica = decoder.replica(in.readRawVarint64());
    require(
        earlier.isEmpty() || earlier.lastKey().compareTo(replica) < 0,
        "the replicas of a bounded counter are not in ascending order");
    return replica;
  }
}
