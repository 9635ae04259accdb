package io.miso.crdt;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import java.util.List;

/** The running totals of the live dots for a new {@link LiveTable}. */
final class LiveTotals {
  int size;
  long weight;
  int assignments;
  int resets;
  int expiries;

  /** The keys with {@link DisplacedTimes}. Only paged tables count them, so registers and deltas pay nothing. */
  int displacedKeys;

  static LiveTotals of(LiveTable<?> table) {
    LiveTotals totals = new LiveTotals();
    totals.size = table.size();
    totals.weight = table.weight;
    totals.assignments = table.assignments;
    totals.resets = table.resets;
    totals.expiries = table.expiries;
    totals.displacedKeys = table instanceof PagedTable<?> paged ? paged.displacedKeys : 0;
    return totals;
  }

  /** @param sign 1 for an added dot, and -1 for a removed one */
  LiveTotals count(Live<?> live, int sign) {
    size += sign;
    weight += sign * live.weight();
    if (live.write() instanceof Cell cell) {
      assignments += cell.kind() == Cell.Kind.ASSIGNMENT ? sign : 0;
      resets += cell.kind() == Cell.Kind.RESET ? sign : 0;
      expiries += cell.kind() == Cell.Kind.EXPIRY ? sign : 0;
    }
    return this;
  }

  LiveTotals countAll(List<? extends Live<?>> lives, int sign) {
    for (int i = 0; i < lives.size(); i++) {
      count(lives.get(i), sign);
    }
    return this;
  }

  LiveTotals countKey(Value key, boolean wasStored, boolean isStored) {
    if (wasStored != isStored && DisplacedTimes.occurIn(key)) {
      displacedKeys += isStored ? 1 : -1;
    }
    return this;
  }

  ByteWriter writeTo(ByteWriter out) {
    return out.putVarint(size)
        .putVarint(weight)
        .putVarint(assignments)
        .putVarint(resets)
        .putVarint(expiries)
        .putVarint(displacedKeys);
  }

  static LiveTotals read(ByteReader in) {
    LiveTotals totals = new LiveTotals();
    totals.size = in.readCount();
    totals.weight = in.readVarint();
    totals.assignments = in.readCount();
    totals.resets = in.readCount();
    totals.expiries = in.readCount();
    totals.displacedKeys = in.readCount();
    return totals;
  }
}
