package io.miso.node.recovery;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.WriterParts;
import io.miso.grpc.storage.v1.Delivery;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which parts of a value were deleted while this node could not learn of it. Pure.
 *
 * <p>A state lists every replica id that has written to it, until it is deleted and its tombstone is dropped. If a neighbour has had all of an id's writes and no
 * longer knows the id, those writes were therefore deleted. In any doubt, the writes stay.
 */
final class ReviewRule {
  /**
   * A local value, and what a neighbour has said about it.
   *
   * @param number the commit of its last change
   * @param position the neighbour's position in this node's log
   * @param deliveries acknowledgements for which it vouches
   * @param missing the writers that the neighbour does not know
   * @param authored those of them that are the neighbour's own
   * @param unsent those of them whose writes may never have reached the neighbour, whatever its position
   * @param tombstone the one that the neighbour has dropped or may not replicate; the empty state if it does not remember one
   */
  record Finding(
      Crdt<?> state,
      long number,
      long position,
      List<Delivery> deliveries,
      Set<ReplicaId> missing,
      Set<ReplicaId> authored,
      Set<ReplicaId> unsent,
      Crdt<?> tombstone) {
    /** Returns a commit as of which the neighbour has had the value. */
    long covered() {
      return deliveries.stream().mapToLong(Delivery::getCovered).reduce(position, Math::max);
    }
  }

  private ReviewRule() {}

  /** Returns the replicas whose writes were deleted. */
  static Set<ReplicaId> deletedWriters(Finding finding, Lineage lineage) {
    Set<ReplicaId> writers = WriterParts.writersOf(finding.state());
    Set<ReplicaId> deleted = new HashSet<>(writers);
    deleted.removeAll(WriterParts.writersOf(Crdt.join(finding.state(), finding.tombstone())));
    deleted.addAll(deliveredAndMissing(finding, lineage));
    return finding.state() instanceof BoundedCounter && !deleted.containsAll(writers)
        ? Set.of()
        : deleted;
  }

  private static Set<ReplicaId> deliveredAndMissing(Finding finding, Lineage lineage) {
    Crdt<?> state = finding.state();
    Set<ReplicaId> deleted = new HashSet<>(WriterParts.writersOf(state));
    deleted.retainAll(finding.missing());
    deleted.removeIf(
        writer -> finding.unsent().contains(writer) && !finding.authored().contains(writer));
    if (finding.number() > finding.covered()) {
      List<Delivery> withOwnChanges = finding.deliveries().stream()
          .filter(each -> finding.number() <= each.getOwnCovered())
          .toList();
      if (state.expires() && withOwnChanges.isEmpty()) {
        // The later change may be a renewal, which wins over the expiry at the neighbour.
        return Set.of();
      }
      deleted.removeIf(writer -> !finding.authored().contains(writer)
          && !isDelivered(writer, withOwnChanges, lineage)
          && !precedesIsolation(writer, finding, lineage));
    }
    return deleted;
  }

  private static boolean isDelivered(ReplicaId writer, List<Delivery> deliveries, Lineage lineage) {
    return lineage.isOwn(writer)
        && deliveries.stream()
            .anyMatch(each ->
                writer.birth() > each.getValidAbove() && writer.birth() <= each.getGeneration());
  }

  /** A bounded counter is the only type that writes under an old id during an isolation. */
  private static boolean precedesIsolation(ReplicaId writer, Finding finding, Lineage lineage) {
    return !(finding.state() instanceof BoundedCounter)
        && lineage
            .isolation(finding.covered())
            .filter(since -> !lineage.isOwn(writer) || writer.birth() <= since.generationsAfter())
            .isPresent();
  }
}
