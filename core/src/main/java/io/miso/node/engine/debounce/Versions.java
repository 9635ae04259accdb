package io.miso.node.engine.debounce;

/**
 * The changes of a replica that a delta covers. A peer that has any version from {@code from} to
 * {@code to} has version {@code to} after joining the delta. Versions never repeat while a node
 * runs.
 *
 * @param from 0 for a whole state; negative if the range is unknown
 */
public record Versions(long from, long to) {
  /** The range of a delta that implies nothing about the peer's version. */
  public static final Versions UNKNOWN = new Versions(-1, -1);

  /**
   * The version of a replica that is read while it stays evicted. Its real version is not stored, so
   * no peer is ever known to have it.
   */
  public static final long EVICTED = Long.MAX_VALUE;

  /**
   * The low bits of a version count the changes of a replica, and the other 43 number its range.
   * That lasts for 28 years at 10,000 new or loaded replicas a second. A replica that outgrows its range
   * continues in the next one, which costs one transfer of its full state.
   */
  private static final int CHANGE_BITS = 20;

  /** Returns the range of the whole state of a version. */
  public static Versions upTo(long version) {
    return new Versions(0, version);
  }

  public boolean isKnown() {
    return from >= 0;
  }

  public boolean isWhole() {
    return from == 0;
  }

  /** Returns the first version of a range. */
  public static long first(long range) {
    return range << CHANGE_BITS;
  }

  public static long rangeOf(long version) {
    return version >> CHANGE_BITS;
  }

  /** Returns false if these and the other versions may belong to different replicas: a dropped one and its successor. */
  public boolean areOfOneCopy(Versions other) {
    return !isKnown() || !other.isKnown() || rangeOf(to) == rangeOf(other.to);
  }

  /** Returns the range of both deltas joined, which is unknown if there is a gap between them. */
  public Versions and(Versions other) {
    boolean touch = isKnown() && other.isKnown() && from <= other.to && other.from <= to;
    return touch ? new Versions(Math.min(from, other.from), Math.max(to, other.to)) : UNKNOWN;
  }
}
