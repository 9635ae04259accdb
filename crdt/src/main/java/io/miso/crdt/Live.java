package io.miso.crdt;

/**
 * A live dot and its payload.
 *
 * @param termHash the hash of the indexed value, kept so that a removal need not read a long value
 * @param sum the hash of dot and payload, which is the same on every node
 * @param timeMs the time of the write if it is in a map value, and otherwise {@link WriteTimes#UNKNOWN}; not part of equality
 */
record Live<W extends Write<W>>(Dot dot, W write, long termHash, long sum, long timeMs)
    implements Dots.Entry {

  static <W extends Write<W>> Live<W> of(Dot dot, W write) {
    long termHash = write.term().hash();
    long sum = Hash.of(Hash.of(dot.replica()), dot.sequence(), write.hash(termHash));
    return new Live<>(dot, write, termHash, sum, WriteTimes.UNKNOWN);
  }

  Live<W> at(long writtenMs) {
    return new Live<>(dot, write, termHash, sum, writtenMs);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Live<?> that
        && sum == that.sum
        && dot.equals(that.dot)
        && write.equals(that.write);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(sum);
  }

  @Override
  public String toString() {
    return dot + "=" + write;
  }
}
