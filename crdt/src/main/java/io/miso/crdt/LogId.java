package io.miso.crdt;

import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The id of an entry in an {@link AppendLog}. Both parts are unsigned.
 *
 * @param ms usually the time of the append, as Unix time in milliseconds
 * @param sequence orders the entries of one millisecond
 */
public record LogId(long ms, long sequence) implements Comparable<LogId> {
  /** The lowest id, which no entry has. */
  public static final LogId MIN = new LogId(0, 0);

  public static final LogId MAX = new LogId(-1, -1);

  static final int BYTES = 16;

  /** The bits of a sequence number that identify a node. The others leave room for two million ids per millisecond below 2^53. */
  private static final long NODE_MASK = (1L << 32) - 1;

  private static final Pattern TEXT = Pattern.compile("([0-9]{1,20})-([0-9]{1,20})");

  /** Parses the form of {@link #toString}. Returns null for any other text. */
  public static @Nullable LogId parse(String text) {
    Matcher parts = TEXT.matcher(text);
    try {
      return parts.matches()
          ? new LogId(
              Long.parseUnsignedLong(parts.group(1)), Long.parseUnsignedLong(parts.group(2)))
          : null;
    } catch (NumberFormatException beyond64Bits) {
      return null;
    }
  }

  /** Returns the next higher id, or null for {@link #MAX}. */
  public @Nullable LogId next() {
    return equals(MAX) ? null : new LogId(sequence == -1 ? ms + 1 : ms, sequence + 1);
  }

  /** Returns the next lower id, or null for {@link #MIN}. */
  public @Nullable LogId previous() {
    return equals(MIN) ? null : new LogId(sequence == 0 ? ms - 1 : ms, sequence - 1);
  }

  /** Returns the lowest id from this one on whose sequence number ends in a hash of the replica's node, or null if there is none. */
  @Nullable
  LogId ownedBy(ReplicaId replica) {
    long node = Hash.of(replica.nodeHigh(), replica.nodeLow()) & NODE_MASK;
    if (node >= (sequence & NODE_MASK)) {
      return new LogId(ms, (sequence & ~NODE_MASK) | node);
    }
    LogId next = new LogId(ms, sequence | NODE_MASK).next();
    return next == null ? null : new LogId(next.ms, next.sequence | node);
  }

  static LogId max(LogId one, LogId other) {
    return one.isAfter(other) ? one : other;
  }

  static LogId read(ByteBuffer bytes) {
    return new LogId(bytes.getLong(), bytes.getLong());
  }

  ByteBuffer writeTo(ByteBuffer bytes) {
    return bytes.putLong(ms).putLong(sequence);
  }

  public boolean isAfter(LogId other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(LogId other) {
    int order = Long.compareUnsigned(ms, other.ms);
    return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
  }

  /** Returns both parts in decimal, with a hyphen between them. */
  @Override
  public String toString() {
    return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(sequence);
  }
}
