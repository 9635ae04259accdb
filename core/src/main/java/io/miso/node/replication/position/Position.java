package io.miso.node.replication.position;

import io.miso.grpc.replication.v1.LogPosition;

/**
 * How much of one node's log another node has, for one function.
 *
 * @param epoch the incarnation of the log's node
 * @param sent the holder has that node's own entries up to this index
 * @param covered the holder has everything that the node had at this commit number, its own or joined
 * @param dropped the node dropped data that was not deleted, last before this commit number; 0 if it never did
 * @param nonce distinguishes two copies of a directory that started with the same incarnation; 0 if it is unknown
 */
public record Position(long epoch, long sent, long covered, long dropped, long nonce) {
  /** The significant bits of a {@link #milestone}. */
  private static final int MILESTONE_BITS = 5;

  public Position(long epoch, long sent, long covered) {
    this(epoch, sent, covered, 0, 0);
  }

  public Position withNonce(long ofEpoch) {
    return new Position(epoch, sent, covered, dropped, ofEpoch);
  }

  /** Rounds {@link #covered} down by less than a sixteenth. The result changes often while a new node copies its site's data, and rarely later. */
  long milestone() {
    long step = Math.max(1, Long.highestOneBit(covered) >> (MILESTONE_BITS - 1));
    return covered - covered % step;
  }

  /** Returns true if this position is in the log of a certain start. */
  boolean isIn(long incarnation, long itsNonce) {
    return epoch == incarnation && (nonce == itsNonce || nonce == 0 || itsNonce == 0);
  }

  static Position of(LogPosition encoded) {
    return new Position(
        encoded.getEpoch(),
        encoded.getSent(),
        encoded.getCovered(),
        encoded.getDropped(),
        encoded.getNonce());
  }

  LogPosition.Builder encode() {
    return LogPosition.newBuilder()
        .setEpoch(epoch)
        .setSent(sent)
        .setCovered(covered)
        .setDropped(dropped)
        .setNonce(nonce);
  }

  /** Positions of different epochs are not comparable, because the node may have been restored in between. */
  boolean includes(Position other) {
    return isIn(other.epoch, other.nonce) && sent >= other.sent && covered >= other.covered;
  }

  /** Returns the position of a node that has both. Of two epochs, it keeps the later one, or else the higher nonce. */
  Position max(Position other) {
    if (epoch != other.epoch) {
      return epoch > other.epoch ? this : other;
    }
    if (!isIn(other.epoch, other.nonce)) {
      return nonce > other.nonce ? this : other;
    }
    return new Position(
        epoch,
        Math.max(sent, other.sent),
        Math.max(covered, other.covered),
        Math.max(dropped, other.dropped),
        Math.max(nonce, other.nonce));
  }
}
