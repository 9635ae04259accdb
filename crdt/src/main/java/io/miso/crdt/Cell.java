package io.miso.crdt;

import org.jspecify.annotations.Nullable;

/**
 * The payload of a dot in a {@link CellBased} type: an assignment to a key, one replica's contribution to it, or the reset of a contribution
 * (docs/adr/0038-cells.md).
 *
 * <p>A <em>run</em> is a series of contributions by one replica to one key. Each replaces the one before it, and has the total of the run.
 *
 * @param stamp the timestamp of an assignment; otherwise the sequence number of the run's first dot
 * @param value the assigned value; otherwise the total of the run
 * @param target the contribution that a reset cancels, together with all earlier ones of its run; null for the other kinds
 */
public record Cell(
    Kind kind, Value key, long stamp, Value value, @Nullable Dot target) implements Write<Cell> {

  /** The kinds of cells. */
  public enum Kind {
    ASSIGNMENT(0),
    CONTRIBUTION(1),
    RESET(2);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    /** Returns the number that identifies this kind in digests, on the wire and on disk. */
    public int number() {
      return number;
    }
  }

  private static final long STAMP_WEIGHT = 10;
  private static final long TARGET_WEIGHT = 30;

  /**
   * Validates the cell.
   *
   * @throws IllegalArgumentException if the stamp is negative, the key or value is null, or the target does not match the kind
   */
  public Cell {
    if (stamp < 0) {
      throw new IllegalArgumentException("stamp must be at least 0, not " + stamp);
    }
    if ((kind == Kind.RESET) != (target != null)) {
      throw new IllegalArgumentException("a reset must have a target, and no other cell may");
    }
    WritesCrdt.requireNotNull(key);
    WritesCrdt.requireNotNull(value);
  }

  /** Returns true if this is a reset of the run to which a contribution belongs. */
  boolean resets(Live<Cell> contribution) {
    return target != null
        && stamp == contribution.write().stamp
        && target.replica().equals(contribution.dot().replica());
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
    return order != 0 || target == null || other.target == null
        ? order
        : target.compareTo(other.target);
  }
}
