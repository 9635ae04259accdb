package io.miso.crdt;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The id under which one replica of a CRDT writes its events: a 128-bit node id and the replica's
 * generation on that node.
 *
 * <p>Two replicas must never write under the same id, so a replica that starts from the empty state
 * takes a new generation. Ids are ordered by node id as an unsigned number, then by generation.
 *
 * @param nodeHigh the upper 64 bits of the node id
 * @param nodeLow the lower 64 bits of the node id
 * @param birth the generation, which counts the replicas started on that node; at least 1
 */
public record ReplicaId(long nodeHigh, long nodeLow, long birth) implements Comparable<ReplicaId> {

  /**
   * Validates the generation.
   *
   * @throws IllegalArgumentException if {@code birth} is less than 1
   */
  public ReplicaId {
    if (birth < 1) {
      throw new IllegalArgumentException("birth must be at least 1, not " + birth);
    }
  }

  boolean hasNodeOf(ReplicaId other) {
    return nodeHigh == other.nodeHigh && nodeLow == other.nodeLow;
  }

  /** Derives the id under which this replica writes in an expiring map field. The sequence number is that of an otherwise unused dot, so each id is unique. */
  ReplicaId fieldId(long sequence) {
    return new ReplicaId(nodeHigh, Hash.of(nodeLow, birth), sequence);
  }

  /** Returns true if the other id is a {@link #fieldId} of this replica. */
  boolean createdFieldId(ReplicaId other) {
    return other.nodeHigh == nodeHigh && other.nodeLow == Hash.of(nodeLow, birth);
  }

  /** Like {@link #createdFieldId}, but also true for the ids to which release 0.2 moved this replica's writes when a field got its first deadline. */
  boolean ownsFieldId(ReplicaId other) {
    return createdFieldId(other)
        || (other.nodeHigh == nodeHigh && other.nodeLow == Hash.of(nodeLow, birth, 1));
  }

  @Override
  public int compareTo(ReplicaId other) {
    if (this == other) {
      return 0;
    }
    int order = Long.compareUnsigned(nodeHigh, other.nodeHigh);
    if (order == 0) {
      order = Long.compareUnsigned(nodeLow, other.nodeLow);
    }
    return order != 0 ? order : Long.compare(birth, other.birth);
  }

  /** Returns the node id as 32 hex digits, a slash and the generation. */
  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(nodeHigh) + HexFormat.of().toHexDigits(nodeLow) + "/" + birth;
  }

  /** The generated methods of a record are slow until they are fully compiled. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ReplicaId that
        && birth == that.birth
        && nodeLow == that.nodeLow
        && nodeHigh == that.nodeHigh;
  }

  @Override
  public int hashCode() {
    return 31 * (31 * Long.hashCode(nodeHigh) + Long.hashCode(nodeLow)) + Long.hashCode(birth);
  }
}
