package io.miso.crdt;

import org.jspecify.annotations.Nullable;

/**
 * The identity of one event: the {@code sequence}-th write of a replica.
 *
 * @param replica the replica that wrote
 * @param sequence the position among that replica's writes to this CRDT; at least 1
 */
public record Dot(ReplicaId replica, long sequence) implements Comparable<Dot> {

  /**
   * Validates the sequence number.
   *
   * @throws IllegalArgumentException if {@code sequence} is less than 1
   */
  public Dot {
    if (sequence < 1) {
      throw new IllegalArgumentException("sequence must be at least 1, not " + sequence);
    }
  }

  @Override
  public int compareTo(Dot other) {
    int order = replica.compareTo(other.replica);
    return order != 0 ? order : Long.compare(sequence, other.sequence);
  }

  @Override
  public String toString() {
    return replica + ":" + sequence;
  }

  /** The generated methods of a record are slow until they are fully compiled. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Dot that && sequence == that.sequence && replica.equals(that.replica);
  }

  @Override
  public int hashCode() {
    return 31 * replica.hashCode() + Long.hashCode(sequence);
  }
}
