package io.miso.node.storage.checkpoint;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CrdtType;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.KeyHash;
import java.io.IOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The counts of a function's indexed replicas, or a change to them. Not thread-safe. */
public final class FunctionTotals {
  /** Added to the number of a type in a count of tombstones. */
  private static final int TOMBSTONES = 0x40;

  private static final int RANGES_PER_PAGE = 64;

  private final Map<CrdtType, Integer> types = new EnumMap<>(CrdtType.class);
  private final Map<CrdtType, Integer> tombstones = new EnumMap<>(CrdtType.class);

  /** The counts by range of key hashes. A small change creates few pages. */
  private final int[] @Nullable [] pages =
      new int[(1 << StoredReplicas.RANGE_BITS) / RANGES_PER_PAGE][];

  private int objects;

  /** Adds a replica (sign 1) or removes it (sign -1). */
  public void addReplica(Checkpoint checkpoint, int sign) {
    if (checkpoint.isTombstone()) {
      tombstones.merge(checkpoint.key().type(), sign, Integer::sum);
      return;
    }
    long hash = KeyHash.of(checkpoint.key());
    types.merge(checkpoint.key().type(), sign, Integer::sum);
    addRange(StoredReplicas.rangeOf(hash), sign);
  }

  public void addObjects(int count) {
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
      addRange(range, in.readSInt32());
      in.skipRawBytes(Long.BYTES);
    }
  }

  private void addRange(int number, int count) {
    int[] page = pages[number / RANGES_PER_PAGE];
    if (page == null) {
      page = new int[RANGES_PER_PAGE];
      pages[number / RANGES_PER_PAGE] = page;
    }
    page[number % RANGES_PER_PAGE] += count;
  }

  private int countOf(int range) {
    int[] page = pages[range / RANGES_PER_PAGE];
    return page == null ? 0 : page[range % RANGES_PER_PAGE];
  }

  public int replicas() {
    return Stream.concat(types.values().stream(), tombstones.values().stream())
        .mapToInt(Integer::intValue)
        .sum();
  }

  /** Returns the first range from a number on whose count is not 0, or -1. */
  private int nextRange(int from) {
    int range = from;
    while (range < pages.length * RANGES_PER_PAGE) {
      if (countOf(range) != 0) {
        return range;
      }
      range +=
          pages[range / RANGES_PER_PAGE] == null ? RANGES_PER_PAGE - range % RANGES_PER_PAGE : 1;
    }
    return -1;
  }

  public byte[] encode() {
    RecordBuffer out =
        new RecordBuffer(64).putSigned(objects).putVarint((long) types.size() + tombstones.size());
    types.forEach((type, count) -> out.putByte(type.number()).putSigned(count));
    tombstones.forEach((type, count) -> out.putByte(type.number() | TOMBSTONES).putSigned(count));
    int previous = 0;
    for (int number = nextRange(0); number >= 0; number = nextRange(number + 1)) {
      // The format has eight bytes per range that no release since 0.4 uses.
      out.putVarint((long) number - previous).putSigned(countOf(number)).putFixed(0);
      previous = number;
    }
    return out.toArray();
  }

  public StoredReplicas.Totals toTotals() {
    Map<Integer, Integer> ranges = new HashMap<>();
    for (int number = nextRange(0); number >= 0; number = nextRange(number + 1)) {
      ranges.put(number, countOf(number));
    }

    return new StoredReplicas.Totals(
        objects, present(types), present(tombstones), Map.copyOf(ranges));
  }

  private static Map<CrdtType, Integer> present(Map<CrdtType, Integer> counts) {
    Map<CrdtType, Integer> present = new EnumMap<>(counts);
    present.values().removeIf(count -> count == 0);
    return present;
  }
}
