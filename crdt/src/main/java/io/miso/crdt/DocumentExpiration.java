package io.miso.crdt;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which writes of a {@link Document} have expired. Each root expires like a write of any other type, and its parts follow it. Not thread-safe.
 *
 * <p>The writers of a {@linkplain WriterGroups group} expire together, with the last of their roots. Hiding or purging only some of them would separate the
 * removal of a member from its replacement. A root that expires before the rest of its group counts as removed.
 */
final class DocumentExpiration extends Expiration<Document, DocumentCells> {
  /** The deadlines of the groups, by their first writers. */
  private final Map<ReplicaId, Long> groupDeadlines = new HashMap<>();

  DocumentExpiration(Document state) {
    super(state);
  }

  @Override
  long deadlineOf(ReplicaId replica) {
    List<ReplicaId> group = state.store().groups().groupOf(replica);
    return groupDeadlines.computeIfAbsent(group.get(0), first -> deadlineOfGroup(group));
  }

  /** A group without a root may have the tombstone of a later one, so it remains until each of its writers has expired. */
  private long deadlineOfGroup(List<ReplicaId> group) {
    List<Dot> roots = state.store().rootsOfGroup(group.get(0));
    if (!roots.isEmpty()) {
      return lastDeadlineOf(roots);
    }
    return group.stream()
        .filter(writer -> state.context().max(writer) > 0)
        .mapToLong(this::ownDeadlineOf)
        .max()
        .orElseGet(() -> ownDeadlineOf(group.get(0)));
  }

  private long lastDeadlineOf(List<Dot> roots) {
    long lastMs = Long.MIN_VALUE;
    for (Dot root : roots) {
      lastMs = Math.max(lastMs, deadlineOfRoot(root));
    }
    return lastMs;
  }

  private long deadlineOfRoot(Dot root) {
    long ownMs = ownDeadlineOf(root.replica());
    return observed().context().contains(root)
        ? Math.min(ownMs, memberDeadlineOf(root.replica()))
        : ownMs;
  }

  @Override
  long partDeadlineOf(ReplicaId replica) {
    long firstMs = Deadlines.NEVER;
    for (Dot root : state.store().roots()) {
      firstMs = root.replica().equals(replica) ? Math.min(firstMs, deadlineOfRoot(root)) : firstMs;
    }
    return firstMs;
  }

  @Override
  Document expiredPartsOf(Set<ReplicaId> replicas, long timeMs) {
    return state.removalOfRoots(
        root -> replicas.contains(root.replica()) && hasPassed(deadlineOfRoot(root), timeMs));
  }

  /**
   * Returns true if a replica's group wrote a document that expires before the one that has replaced it, whatever the local clock shows. An edit under
   * that id would merge the two groups, and a name that is reused would never lose its old writers.
   */
  boolean wrotePredecessor(ReplicaId replica) {
    if (!state.isLive() || !state.store().rootsOfGroup(replica).isEmpty()) {
      return false;
    }
    long endMs = contentEndMs();
    return state.store().groups().groupOf(replica).stream()
        .anyMatch(writer -> Math.min(memberDeadlineOf(writer), ownDeadlineOf(writer)) < endMs);
  }

  /** The expired root of a replica may still be on its way, and must not get a new deadline. */
  @Override
  List<ReplicaId> renewable(List<ReplicaId> visible, long timeMs) {
    return visible.stream()
        .filter(replica ->
            !hasPassed(firstDeadlineOf(replica), timeMs) || hasUnexpiredRoot(replica, timeMs))
        .toList();
  }

  private boolean hasUnexpiredRoot(ReplicaId replica, long timeMs) {
    return state.store().roots().stream()
        .anyMatch(
            root -> root.replica().equals(replica) && !hasPassed(deadlineOfRoot(root), timeMs));
  }

  @Override
  long firstDeadlineOf(ReplicaId replica) {
    return Math.min(super.firstDeadlineOf(replica), ownDeadlineOf(replica));
  }

  /** Cells that wait for their parents do not keep a document alive. */
  @Override
  long contentEndMs() {
    return lastDeadlineOf(state.store().roots());
  }
}
