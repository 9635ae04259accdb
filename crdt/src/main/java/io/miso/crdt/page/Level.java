package io.miso.crdt.page;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One of the lower trees of a {@link LeveledTree}. New rows arrive at a cursor that cycles through the keys, so each leaf is rewritten once for many
 * rows.
 *
 * @param cursor the last key that has arrived
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Level(PageTree rows, KeyFilter filter, byte[] cursor) {
  static final Level EMPTY =
      new Level(PageTree.empty(PageTree.Shape.LEVEL), KeyFilter.EMPTY, new byte[0]);

  @Nullable
  Row get(byte[] key) {
    return filter.mayHavePrefixOf(key) ? rows.get(key) : null;
  }

  LeveledTree.Place placeOf(byte[] key) {
    KeyFilter.Clearance clearance = filter.clearance(key);
    LeveledTree.Place place = new LeveledTree.Place(null, clearance.keyBytes());
    return clearance.isCertain() ? place : place.and(LeveledTree.Place.in(rows, key));
  }

  Level replace(byte[] key, byte[] value) {
    return new Level(rows.replace(key, value), filter, cursor);
  }

  Level removeAll(List<byte[]> keys) {
    PageTree rest = rows.removeAll(keys, index -> 0);
    return new Level(rest, filter.afterRemoval(rest), cursor);
  }

  /** Returns the rows of the tree above that arrive next. There is at least one. */
  List<Row> nextRowsFrom(PageTree above) {
    int afterCursor = LeveledTree.rankAfter(above, cursor);
    int from = afterCursor == above.size() ? 0 : afterCursor;
    List<Row> candidates = above.rows();
    byte[] end = filter.endOfStep(candidates.get(from).key().readRest());
    int until = end == null ? above.size() : LeveledTree.rankAfter(above, end);
    return new ArrayList<>(candidates.subList(
        from, Math.min(until, from + PageLimits.STEP_SEGMENTS * PageLimits.SEGMENT_ROWS)));
  }

  /** Adds the result of {@link #nextRowsFrom}, whose keys are given too. */
  Level insertAll(List<Row> added, List<byte[]> keys, boolean hasTruncatedKeys) {
    PageTree all = rows.insertAll(added, keys);
    byte[] last = keys.get(keys.size() - 1);
    return new Level(all, filter.afterInsertion(all, keys.get(0), last, hasTruncatedKeys), last);
  }

  void writeRoot(PageFile file, ByteWriter out) {
    file.writeRoot(rows, out);
    file.writeRoot(filter.segments(), out);
    out.putVarint(cursor.length).putBytes(cursor);
  }

  static Level readRoot(PageFile file, ByteReader in) {
    return new Level(
        file.readRoot(PageTree.Shape.LEVEL, in),
        new KeyFilter(file.readRoot(PageTree.Shape.LEVEL, in)),
        in.readBytes(in.readCount()));
  }
}
