package io.miso.node.storage;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CrdtType;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.KeyHash;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The counts and digest sums of a function's indexed replicas, or a change to them. Not thread-safe. */
final class FunctionTotals {
  /** Added to the number of a type in a count of tombstones. */
  private static final int TOMBSTONES = 0x40;

  private static final class Range {
    private int count;
    private long sum;
  }

  private final Map<CrdtType, Integer> types = new EnumMap<>(CrdtType.class);
  private final Map<CrdtType, Integer> tombstones = new EnumMap<>(CrdtType.class);
  private final Map<Integer, Range> ranges = new HashMap<>();
  private int objects;

  /** @param sign 1 to add the replica, -1 to remove it */
  void addReplica(Checkpoint checkpoint, int sign) {
    if (checkpoint.isTombstone()) {
      tombstones.merge(checkpoint.key().type(), sign, Integer::sum);
      return;
    }
    long hash = KeyHash.of(checkpoint.key());
    types.merge(checkpoint.key().type(), sign, Integer::sum);
    addRange(
        StoredReplicas.rangeOf(hash),
        sign,
        sign * KeyHash.with(hash, checkpoint.entry().digest()));
  }

  void addObjects(int count) {
    objects += count;
  }

  /** Adds the result of {@link #encode}. */
  void add(byte[] encoded) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    objects += in.readSInt32();
    for (int left = in.readRawVarint32(); left > 0; left--) {
      int code = in.readRawByte();
      ((code & TOMBSTONES) == 0 ? types : tombstones)
          .merge(CrdtType.ofNumber(code & ~TOMBSTONES), in.readSInt32(), Integer::sum);
    }
    for (int range = 0; !in.isAtEnd(); ) {
      range += in.readRawVarint32();
      addRange(range, in.readSInt32(), in.readRawLittleEndian64());
    }
  }

  private void addRange(int number, int count, long sum) {
    Range range = ranges.computeIfAbsent(number, same -> new Range());
    range.count += count;
    range.sum += sum;
    if (range.count == 0 && range.sum == 0) {
      ranges.remove(number);
    }
  }

  int replicas() {
    return Stream.concat(types.values().stream(), tombstones.values().stream())
        .mapToInt(Integer::intValue)
        .sum();
  }

  private int[] rangeNumbers() {
    return ranges.keySet().stream().mapToInt(Integer::intValue).sorted().toArray();
  }

  byte[] encode() {
    RecordBuffer out =
        new RecordBuffer(64).putSigned(objects).putVarint((long) types.size() + tombstones.size());
    types.forEach((type, count) -> out.putByte(type.number()).putSigned(count));
    tombstones.forEach((type, count) -> out.putByte(type.number() | TOMBSTONES).putSigned(count));
    int previous = 0;
    for (int number : rangeNumbers()) {
      Range range = requireNonNull(ranges.get(number));
      out.putVarint((long) number - previous).putSigned(range.count).putFixed(range.sum);
      previous = number;
    }
    return out.toArray();
  }

  StoredReplicas.Totals toTotals() {

    List<StoredReplicas.RangeSum> sums = new ArrayList<>(ranges.size());
    for (int number : rangeNumbers()) {
      Range range = requireNonNull(ranges.get(number));
      sums.add(new StoredReplicas.RangeSum(number, range.count, range.sum));
    }
    return new StoredReplicas.Totals(objects, present(types), present(tombstones), sums);
  }

  private static Map<CrdtType, Integer> present(Map<CrdtType, Integer> counts) {
    Map<CrdtType, Integer> present = new EnumMap<>(counts);
    present.values().removeIf(count -> count == 0);
    return present;
  }
}
