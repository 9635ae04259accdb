package io.miso.crdt;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a consumer group. An entry is unread if its id is above {@code floor} and its dot is not in {@code passed}. Dots, unlike ids,
 * identify an entry that arrives late from a peer. Each replica's entries are read in order, so {@code passed} is about as small as a version vector.
 *
 * @param creation identifies the creation of the group, so that a new group does not inherit the progress of a removed one
 * @param epoch the number of times that the cursor was moved explicitly
 * @param last the highest id that was read, or the id to which the cursor was moved
 * @param entriesRead see {@link LogGroup#entriesRead}
 */
record LogCursor(
    long creation, long epoch, LogId floor, LogId last, long entriesRead, CausalContext passed) {
  private static final int HEADER_BYTES = 3 * Long.BYTES + 2 * LogId.BYTES;
  private static final int RANGE_BYTES = 5 * Long.BYTES;

  /** Merges concurrent cursors. An explicit move wins over reads. Otherwise an entry is read if it is for either cursor. */
  LogCursor merge(LogCursor other) {
    if (epoch != other.epoch) {
      return epoch > other.epoch ? this : other;
    }
    int order = last.compareTo(other.last);
    LogCursor ahead = order > 0 || (order == 0 && entriesRead > other.entriesRead) ? this : other;
    return new LogCursor(
        creation,
        epoch,
        floor.isAfter(other.floor) ? other.floor : floor,
        ahead.last,
        ahead.entriesRead,
        passed.join(other.passed));
  }

  Value encode() {
    List<DotRange> ranges = passed.ranges();
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + ranges.size() * RANGE_BYTES);
    last.writeTo(floor.writeTo(bytes.putLong(creation).putLong(epoch))).putLong(entriesRead);
    for (DotRange range : ranges) {
      ReplicaId replica = range.replica();
      bytes.putLong(replica.nodeHigh()).putLong(replica.nodeLow()).putLong(replica.birth());
      bytes.putLong(range.first()).putLong(range.last());
    }
    return Value.of(bytes.array());
  }

  /** Returns null if the value is not the stored form of a cursor. */
  static @Nullable LogCursor decode(Value value) {
    ByteBuffer bytes = ByteBuffer.wrap(value instanceof ByteValue all ? all.bytes() : new byte[0]);
    if (bytes.limit() < HEADER_BYTES || (bytes.limit() - HEADER_BYTES) % RANGE_BYTES != 0) {
      return null;
    }
    long creation = bytes.getLong();
    long epoch = bytes.getLong();
    LogId floor = LogId.read(bytes);
    LogId last = LogId.read(bytes);
    long entriesRead = bytes.getLong();
    CausalContext passed = readRanges(bytes);
    return passed == null || epoch < 0 || entriesRead < LogGroup.UNKNOWN
        ? null
        : new LogCursor(creation, epoch, floor, last, entriesRead, passed);
  }

  private static @Nullable CausalContext readRanges(ByteBuffer bytes) {
    List<DotRange> ranges = new ArrayList<>();
    while (bytes.hasRemaining()) {
      long nodeHigh = bytes.getLong();
      long nodeLow = bytes.getLong();
      long birth = bytes.getLong();
      long first = bytes.getLong();
      long last = bytes.getLong();
      if (birth < 1 || first < 1 || last < first) {
        return null;
      }
      ranges.add(new DotRange(new ReplicaId(nodeHigh, nodeLow, birth), first, last));
    }
    return CausalContext.ofRanges(ranges);
  }
}
