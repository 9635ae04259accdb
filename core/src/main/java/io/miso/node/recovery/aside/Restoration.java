package io.miso.node.recovery.aside;

import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.Precedence;
import io.miso.crdt.Reissue;
import io.miso.crdt.ReplicaId;
import java.util.Collections;
import java.util.Set;

/**
 * The change that restores a value of any type but BoundedCounter. It moves the writes to {@link SuccessorIds}, which their tombstone does not cover. It also deletes the originals, which a replica may still have.
 *
 * @param copy the value under its new ids
 * @param delta the state to join
 */
record Restoration(Crdt<?> copy, Crdt<?> delta) {

  /**
   * Computes the change.
   *
   * @param value has content at the given time, unless it is a part of a large collection
   * @param current the state under the value's key, including tombstones
   * @param deleted the ids in deletions that some node applies, and that are not part of the current state
   * @throws NotRestoredException if the change would erase other writes
   */
  static Restoration of(Crdt<?> value, Crdt<?> current, Set<ReplicaId> deleted, long nowMs) {
    Crdt<?> visible = current.at(nowMs);
    requireSameWrites(value.at(nowMs), visible);
    Crdt<?> original = Reissue.withDependents(value.at(nowMs), visible);
    Crdt<?> deletion = deletion(original, visible);
    Crdt<?> copy = SuccessorIds.applyTo(Reissue.withoutRemovedReplicas(original));
    while (areUsedUp(copy.writers(), current, visible)
        || areDeletedElsewhere(copy.writers(), deleted, current, visible)) {
      deletion = Crdt.join(deletion, copy.delete().delta());
      copy = SuccessorIds.applyTo(copy);
    }
    copy = Reissue.beside(copy.at(nowMs), Crdt.join(visible, deletion).at(nowMs), nowMs);
    return new Restoration(copy, Crdt.join(deletion, copy));
  }

  /** Returns true if a state has the whole value, and no other write hides a part of it. */
  boolean isVisibleIn(Crdt<?> state, long nowMs) {
    Crdt<?> visible = state.at(nowMs);
    Crdt<?> restored = copy.at(nowMs);
    // A part of a large collection may have only resets or expiry times.
    return restored.isLive()
        ? visible.isLive() && Precedence.shows(visible, restored)
        : restored.entryCount() > 0 && Crdt.join(state, copy).digest() == state.digest();
  }

  /** Returns true if an earlier restoration used these ids, and the name was deleted afterwards. A value that was only overwritten must not count again. */
  private static boolean areUsedUp(Set<ReplicaId> ids, Crdt<?> current, Crdt<?> visible) {
    Set<ReplicaId> known = current.replicas();
    return !Collections.disjoint(ids, known)
        && Collections.disjoint(ids, visible.writers())
        && (!visible.isLive() || ids.stream().map(SuccessorIds::of).anyMatch(known::contains));
  }

  /** Returns true if another node applies a deletion of these ids that this node lacks. An unconfirmed restoration may have used them here since. */
  private static boolean areDeletedElsewhere(
      Set<ReplicaId> ids, Set<ReplicaId> deleted, Crdt<?> current, Crdt<?> visible) {
    return ids.stream()
        .filter(deleted::contains)
        .anyMatch(id -> !current.replicas().contains(id) || visible.writers().contains(id));
  }

  /** A writer's later contribution includes its earlier ones, so only a reset can subtract those (docs/adr/0038-cells.md). */
  private static Crdt<?> deletion(Crdt<?> original, Crdt<?> visible) {
    if (original instanceof CellBased cells
        && !Collections.disjoint(original.replicas(), visible.writers())) {
      // Equal states write equal resets, so they can share an id.
      return cells.clear(new ReplicaId(1, original.digest(), 1)).delta();
    }
    return original.delete().delta();
  }

  /** Release 0.4 reused replica ids on a disk that was rolled back. */
  private static void requireSameWrites(Crdt<?> original, Crdt<?> visible) {
    if (Collections.disjoint(original.writers(), visible.writers())) {
      return;
    }
    if (Reissue.collides(original, visible)) {
      throw new NotRestoredException(
          "the present value has other writes under the same replica ids, which a merge would erase. Copy and delete the present value, and restore again");
    }
  }
}
