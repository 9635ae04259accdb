package io.miso.crdt;

/**
 * One replica's total in one direction of a counter.
 *
 * @param replica the replica that counted
 * @param total the sum of all its amounts; at least 1
 * @param removed the part of the total that deletions have removed; from 0 to {@code total}
 */
public record CounterEntry(ReplicaId replica, long total, long removed) {

  /**
   * Validates the numbers.
   *
   * @throws IllegalArgumentException if a number is out of range
   */
  public CounterEntry {
    if (total < 1 || removed < 0 || removed > total) {
      throw new IllegalArgumentException(
          "total must be at least 1 and removed from 0 to total, not " + total + " and " + removed);
    }
  }

  @Override
  public String toString() {
    return replica + "=" + total + (removed == 0 ? "" : "-" + removed);
  }
}
