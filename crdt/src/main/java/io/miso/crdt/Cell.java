package io.miso.crdt;

import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The payload of a dot in a {@link CellBased} type: an assignment to a key, one replica's contribution to it, the reset of a contribution, or the
 * key's expiry time (docs/adr/0038-cells.md).
 *
 * <p>A <em>run</em> is a series of contributions by one replica to one key. Each replaces the one before it, and has the total of the run.
 *
 * @param stamp the timestamp of an assignment, or the expiry time; otherwise the sequence number of the run's first dot
 * @param value the assigned value, or the total of the run; in an expiry, the time of the latest contribution that its writer has seen
 * @param target the contribution that a reset cancels, together with all earlier ones of its run, or the assignment to which an expiry belongs;
 *     otherwise null
 * @param writtenMs the time of a contribution to a {@link CountingMap}; in an expiry, the earliest time from which its writer knows the value; otherwise
 *     {@link WriteTimes#UNKNOWN}. Release 0.3.0 drops it, so it is not part of equality.
 */
public record Cell(
    Kind kind, Value key, long stamp, Value value, @Nullable Dot target, long writtenMs)
    implements Write<Cell> {

  /** The kinds of cells. */
  public enum Kind {
    ASSIGNMENT(0),
    CONTRIBUTION(1),
    RESET(2),
    EXPIRY(3);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    /** Returns the number that identifies this kind in digests, on the wire and on disk. */
    public int number() {
      return number;
    }

    /** Returns true if a cell of this kind makes its key exist. */
    boolean isContent() {
      return this == ASSIGNMENT || this == CONTRIBUTION;
    }
  }

  /** The timestamp of an assignment is a time in milliseconds, followed by a counter with this many bits. */
  public static final int LOGICAL_BITS = 16;

  private static final long STAMP_WEIGHT = 10;
  private static final long TARGET_WEIGHT = 30;
  private static final Comparator<@Nullable Dot> TARGET_ORDER =
      Comparator.nullsFirst(Comparator.<Dot>naturalOrder());

  /**
   * Validates the cell.
   *
   * @throws IllegalArgumentException if the stamp is negative, the key or value is null, or the target does not match the kind
   */
  public Cell {
    if (stamp < 0) {
      throw new IllegalArgumentException("stamp must be at least 0, not " + stamp);
    }
    if (kind != Kind.EXPIRY && (kind == Kind.RESET) != (target != null)) {
      throw new IllegalArgumentException(
          "a reset must have a target, and an assignment or contribution must not");
    }
    WritesCrdt.requireNotNull(key);
    WritesCrdt.requireNotNull(value);
  }

  /** Creates a cell without a time. */
  public Cell(Kind kind, Value key, long stamp, Value value, @Nullable Dot target) {
    this(kind, key, stamp, value, target, WriteTimes.UNKNOWN);
  }

  /** Returns the contribution that this cell cancels, or null if it is not a reset. */
  @Nullable
  Dot cancelled() {
    return kind == Kind.RESET ? target : null;
  }

  /** Returns true if this is a reset of the run to which a contribution belongs. */
  boolean resets(Live<Cell> contribution) {
    Dot cancelled = cancelled();
    return cancelled != null
        && stamp == contribution.write().stamp
        && cancelled.replica().equals(contribution.dot().replica());
  }

  @Override
  public Value term() {
    return key;
  }

  @Override
  public long hash(long keyHash) {
    long content = Hash.of(Hash.of(kind.number, keyHash), stamp, value.hash());
    return target == null
        ? content
        : Hash.of(content, Hash.of(target.replica()), target.sequence());
  }

  @Override
  public long weight() {
    return key.weight() + value.weight() + STAMP_WEIGHT + (target == null ? 0 : TARGET_WEIGHT);
  }

  @Override
  public int compareTo(Cell other) {
    int order = kind.compareTo(other.kind);
    order = order != 0 ? order : key.compareTo(other.key);
    order = order != 0 ? order : Long.compare(stamp, other.stamp);
    order = order != 0 ? order : value.compareTo(other.value);
    return order != 0 ? order : TARGET_ORDER.compare(target, other.target);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Cell that
        && kind == that.kind
        && stamp == that.stamp
        && key.equals(that.key)
        && value.equals(that.value)
        && Objects.equals(target, that.target);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(hash(key.hash()));
  }
}
