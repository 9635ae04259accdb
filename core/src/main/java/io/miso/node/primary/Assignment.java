package io.miso.node.primary;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.PrimaryAssignment;
import io.miso.node.identity.NodeId;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The primary of one function.
 *
 * @param epoch 0 if no node has claimed the function yet
 * @param name the name of the primary; empty if there is none
 * @param node the id of the primary; null if there is none, or in epoch 0
 * @param isAutomatic true if the function has failover
 */
public record Assignment(
    String function,
    long epoch,
    String name,
    @Nullable NodeId node,
    boolean isForced,
    boolean isAutomatic) {

  private static final int NODE_ID_BYTES = 16;

  /** For a node whose clock is not set. */
  private static final long MIN_FORCED_STEP = 1_000;

  private static final Comparator<Assignment> ORDER = Comparator.comparingLong(Assignment::epoch)
      .thenComparing(Assignment::isForced)
      .thenComparing(Assignment::node, Comparator.nullsFirst(Comparator.naturalOrder()));

  /** Creates the assignment of a manual primary. */
  public Assignment(
      String function, long epoch, String name, @Nullable NodeId node, boolean isForced) {
    this(function, epoch, name, node, isForced, false);
  }

  /** @param name the primary that the settings name; empty for none */
  static Assignment initial(String function, String name) {
    return new Assignment(function, 0, name, null, false, false);
  }

  static Assignment decode(PrimaryAssignment encoded) {
    boolean hasPrimary = encoded.getNodeId().size() == NODE_ID_BYTES;
    return new Assignment(
        encoded.getFunction(),
        encoded.getEpoch(),
        hasPrimary ? encoded.getNodeName() : "",
        hasPrimary ? NodeId.of(encoded.getNodeId()) : null,
        encoded.getForced(),
        false);
  }

  PrimaryAssignment encode() {
    return PrimaryAssignment.newBuilder()
        .setFunction(function)
        .setEpoch(epoch)
        .setNodeName(name)
        .setNodeId(node == null ? ByteString.EMPTY : node.toBytes())
        .setForced(isForced)
        .build();
  }

  /** Returns the assignment of the next epoch. */
  Assignment next(String nextName, @Nullable NodeId nextNode) {
    return new Assignment(function, epoch + 1, nextName, nextNode, false, isAutomatic);
  }

  /**
   * Returns a forced assignment. It must supersede the changes that this node has missed, so its epoch is at least the Unix time in seconds.
   */
  Assignment forced(String nextName, @Nullable NodeId nextNode, long unixMs) {
    long nextEpoch = Math.max(epoch + MIN_FORCED_STEP, unixMs / 1000);
    return new Assignment(function, nextEpoch, nextName, nextNode, true, isAutomatic);
  }

  public boolean hasPrimary() {
    return !name.isEmpty();
  }

  boolean supersedes(Assignment other) {
    return ORDER.compare(this, other) > 0;
  }
}
