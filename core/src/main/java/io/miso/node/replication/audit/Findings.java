package io.miso.node.replication.audit;

import io.miso.grpc.node.v1.PeerComparison;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.audit.Reconciliation.Difference;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * One node's totals of a round. A replica that the peer lacks counts as a difference, but is <i>unconfirmed</i>, because its deletion may be on its way to this node.
 */
final class Findings {
  /** Further missing replicas are confirmed at once. */
  private static final int MAX_UNCONFIRMED = 16_384;

  private final Predicate<CrdtKey> mayName;
  private final PeerComparison.Builder confirmed = PeerComparison.newBuilder();
  private final Set<CrdtKey> unconfirmed = new LinkedHashSet<>();

  /** @param mayName tests whether a key may be the example */
  Findings(Predicate<CrdtKey> mayName) {
    this.mayName = mayName;
  }

  void add(CrdtKey key, Difference difference) {
    if (difference == Difference.IN_FLIGHT) {
      confirmed.setChanging(confirmed.getChanging() + 1);
    } else if (difference == Difference.MISSING && unconfirmed.size() < MAX_UNCONFIRMED) {
      unconfirmed.add(key);
    } else if (difference != Difference.METADATA) {
      addDiffering(confirmed, List.of(key));
    }
  }

  private void addDiffering(PeerComparison.Builder totals, Collection<CrdtKey> keys) {
    totals.setDiffering(totals.getDiffering() + keys.size());
    if (totals.getExample().isEmpty()) {
      keys.stream().filter(mayName).findFirst().ifPresent(key -> totals.setExample(key.toString()));
    }
  }

  boolean hasUnconfirmed() {
    return !unconfirmed.isEmpty();
  }

  boolean isUnconfirmed(CrdtKey key) {
    return unconfirmed.contains(key);
  }

  /** Decides on all unconfirmed replicas, and returns those that remain differences. */
  List<CrdtKey> confirm(Predicate<CrdtKey> hasChanged) {
    List<CrdtKey> missing = unconfirmed.stream().filter(hasChanged.negate()).toList();
    confirmed.setChanging(confirmed.getChanging() + unconfirmed.size() - missing.size());
    addDiffering(confirmed, missing);
    unconfirmed.clear();
    return missing;
  }

  /** Returns the totals so far, without a result. */
  PeerComparison.Builder totals() {
    PeerComparison.Builder totals = confirmed.clone();
    addDiffering(totals, unconfirmed);
    return totals;
  }
}
