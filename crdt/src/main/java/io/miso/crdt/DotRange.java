package io.miso.crdt;

/**
 * An inclusive range of consecutive dots of one replica.
 *
 * @param replica the replica that wrote them
 * @param first the lowest sequence number; at least 1
 * @param last the highest sequence number; at least {@code first}
 */
public record DotRange(ReplicaId replica, long first, long last) {

  /**
   * Validates the bounds.
   *
   * @throws IllegalArgumentException if {@code first} is less than 1 or greater than {@code last}
   */
  public DotRange {
    if (first < 1 || last < first) {
      throw new IllegalArgumentException("invalid sequence range: " + first + " to " + last);
    }
  }

  @Override
  public String toString() {
    return replica + ":" + (first == last ? first : first + "-" + last);
  }
}
