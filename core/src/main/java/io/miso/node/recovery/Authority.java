package io.miso.node.recovery;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.StartMark;
import io.miso.grpc.storage.v1.OwnHistory;
import io.miso.node.operation.CrdtKey;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteLink;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Limits the writes that a neighbour's answers can set aside. A child can claim a rollback at any time, so that claim gives it no say over read-only keys. It
 * has one only shortly after a restore that this node's own directory has declared, and only over the writes in the backup. Immutable.
 */
final class Authority {
  static final Duration AFTER_RESTORE = Duration.ofDays(1);

  private final @Nullable SiteLink uplink;
  private final Lineage lineage;
  private final boolean isRecentlyRestored;

  /** The grant from this node's own parent. */
  private final Grant ownGrant;

  /** @param uplink null for a peer */
  Authority(@Nullable SiteLink uplink, Lineage lineage, long nowMs) {
    OwnHistory own = lineage.stored();
    this.uplink = uplink;
    this.lineage = lineage;
    this.isRecentlyRestored = own.hasDeclaredRestore()
        && Math.abs(nowMs - own.getDeclaredRestore().getTimeMs()) < AFTER_RESTORE.toMillis();
    this.ownGrant = own.getGrantsCount() == 0
        ? Grant.ALL
        : Grant.of(own.getGrants(own.getGrantsCount() - 1).getGrant());
  }

  boolean coversReadOnlyKeys() {
    return isRecentlyRestored;
  }

  /** Returns those of the deleted writers for which the neighbour's answer counts. */
  Set<ReplicaId> accepted(CrdtKey key, ReviewRule.Finding finding, Set<ReplicaId> deleted) {
    if (uplink == null || uplink.mayReceive(key)) {
      return deleted;
    }
    // If this node may only read the key too, its parent decides.
    if (!isRecentlyRestored || (ownGrant.mayRead(key) && !ownGrant.mayWrite(key))) {
      return Set.of();
    }
    StartMark restore = lineage.stored().getDeclaredRestore().getStart();
    if (finding.number() <= restore.getAfter()) {
      return deleted;
    }
    // The start's nonce is the last generation before it.
    return finding.state() instanceof BoundedCounter
        ? Set.of()
        : deleted.stream()
            .filter(writer -> lineage.isOwn(writer) && writer.birth() <= restore.getNonce())
            .collect(Collectors.toSet());
  }
}
