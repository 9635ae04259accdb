package io.miso.crdt;

import java.util.Comparator;

/**
 * A live dot and its payload. Immutable.
 *
 * <p>The hashes are computed on first use, because a register's value is often replaced before any digest needs it.
 */
final class Live<W extends Write<W>> implements Dots.Entry {
  static final Comparator<Live<?>> BY_DOT = (one, other) -> one.dot.compareTo(other.dot);
  private static final long DOT_WEIGHT = 6;

  private final Dot dot;
  private final W write;
  private final long timeMs;

  // Valid once `hashed` is true. Threads that race write the same values.
  private long termHash;
  private long sum;
  private volatile boolean hashed;

  private Live(Dot dot, W write, long timeMs) {
    this.dot = dot;
    this.write = write;
    this.timeMs = timeMs;
  }

  static <W extends Write<W>> Live<W> of(Dot dot, W write) {
    return new Live<>(dot, write, WriteTimes.UNKNOWN);
  }

  /** Returns the same write with another time. */
  Live<W> at(long writtenMs) {
    Live<W> timed = new Live<>(dot, write, writtenMs);
    if (hashed) {
      timed.setHashes(termHash, sum);
    }
    return timed;
  }

  @Override
  public Dot dot() {
    return dot;
  }

  W write() {
    return write;
  }

  /** Estimates the encoded size of dot and payload. */
  long weight() {
    return write.weight() + DOT_WEIGHT;
  }

  /** Returns the time of the write if it is in a map value, and otherwise {@link WriteTimes#UNKNOWN}. It is not part of equality. */
  long timeMs() {
    return timeMs;
  }

  /** Returns the hash of the indexed value. */
  long termHash() {
    hash();
    return termHash;
  }

  /** Returns the hash of dot and payload, which is the same on every node. */
  @Override
  public long sum() {
    hash();
    return sum;
  }

  private void hash() {
    if (!hashed) {
      long ofTerm = write.term().hash();
      setHashes(ofTerm, Hash.of(Hash.of(dot.replica()), dot.sequence(), write.hash(ofTerm)));
    }
  }

  private void setHashes(long ofTerm, long ofAll) {
    termHash = ofTerm;
    sum = ofAll;
    hashed = true;
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Live<?> that && dot.equals(that.dot) && write.equals(that.write));
  }

  @Override
  public int hashCode() {
    return Long.hashCode(sum());
  }

  @Override
  public String toString() {
    return dot + "=" + write;
  }
}
