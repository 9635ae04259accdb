package io.miso.node.replication.position;

import io.miso.grpc.replication.v1.LogPosition;

/**
 * How much of one node's log another node has, for one function.
 *
 * @param epoch the incarnation of the log's node
 * @param sent the holder has that node's own entries up to this index
 * @param covered the holder has everything that the node had at this commit number, its own or joined
 * @param dropped the node dropped data that was not deleted, last before this commit number; 0 if it never did
 */
public record Position(long epoch, long sent, long covered, long dropped) {
  public Position(long epoch, long sent, long covered) {
    this(epoch, sent, covered, 0);
  }

  static Position of(LogPosition encoded) {
    return new Position(
        encoded.getEpoch(), encoded.getSent(), encoded.getCovered(), encoded.getDropped());
  }

  LogPosition.Builder encode() {
    return LogPosition.newBuilder()
        .setEpoch(epoch)
        .setSent(sent)
        .setCovered(covered)
        .setDropped(dropped);
  }

  /** Positions of different epochs are not comparable, because the node may have been restored in between. */
  boolean includes(Position other) {
    return epoch == other.epoch && sent >= other.sent && covered >= other.covered;
  }

  /** Returns the position of a node that has both. Of two epochs, it keeps the later one. */
  Position max(Position other) {
    if (epoch != other.epoch) {
      return epoch > other.epoch ? this : other;
    }
    return new Position(
        epoch,
        Math.max(sent, other.sent),
        Math.max(covered, other.covered),
        Math.max(dropped, other.dropped));
  }
}
