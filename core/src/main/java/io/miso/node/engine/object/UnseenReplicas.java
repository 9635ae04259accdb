package io.miso.node.engine.object;

import io.miso.crdt.ReplicaId;
import io.miso.node.engine.table.Replication;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.identity.Births;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the evicted replicas of a shard that no other node can have, so that they need no
 * tombstone (docs/adr/0014-what-deletions-leave.md). The disk does not store {@link
 * Replica#isShared}, but it stores the replica id, whose generation shows when the id was issued.
 *
 * <p>A replica is <i>unseen</i> if the node has had no stream since it issued the id, and if the
 * replica was not shared when it was evicted.
 */
final class UnseenReplicas {
  private final Births births;
  private final Replication replication;

  /** The {@link Replication#isolation} to which the other fields refer. */
  private long isolation;

  /** Later ids were issued during the isolation. */
  private Births.Given start;

  /** For each range of key hashes, the highest generation of a shared replica that was evicted; null if there is none. */
  private long @Nullable [] sharedGenerations;

  UnseenReplicas(Births births, Replication replication) {
    this.births = births;
    this.replication = replication;
    this.start = births.given();
  }

  /** Notes the start or the end of an isolation. Replicas that are older than the first call in an isolation count as seen. */
  void refresh() {
    long current = replication.isolation();
    if (current != isolation) {
      isolation = current;
      start = births.given();
      sharedGenerations = null;
    }
  }

  void evicted(Replica replica) {
    ReplicaId writer = replica.published().replica();
    if (writer != null && replica.isShared() && contains(replica.key(), writer)) {
      if (sharedGenerations == null) {
        sharedGenerations = new long[1 << StoredReplicas.RANGE_BITS];
      }
      sharedGenerations[rangeOf(replica.key())] = writer.birth();
    }
  }

  /**
   * Returns true if an evicted replica is unseen. It may return false although it is.
   *
   * @param writer the id under which the replica writes
   */
  boolean contains(CrdtKey key, @Nullable ReplicaId writer) {
    refresh();
    return isolation != 0
        && writer != null
        && writer.nodeHigh() == start.node().high()
        && writer.nodeLow() == start.node().low()
        && writer.birth() > start.last()
        && (sharedGenerations == null || writer.birth() > sharedGenerations[rangeOf(key)]);
  }

  private static int rangeOf(CrdtKey key) {
    return StoredReplicas.rangeOf(KeyHash.of(key));
  }
}
