package io.miso.node.engine.table;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.StoredReplicas.Digest;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reads the evicted replicas of one function from disk. The caller has found that they are not in memory. Thread-safe. */
record EvictedReader(StoredReplicas stored, FunctionReplicas function) {

  /** Reads the replicas of all types under a name. They stay evicted. */
  StoredName read(ObjectKey object, String name) {
    if (function.evicted.types().isEmpty() || !stored.mayContain(object, name)) {
      return StoredName.NONE;
    }
    // Before the read, because a replica stops being hidden as soon as its checkpoint is removed.
    Set<CrdtType> dropped = function.droppedTypes(object, name);
    try {
      List<SavedCrdt> replicas = stored.read(object, name).stream()
          .filter(each -> !dropped.contains(each.key().type()))
          .toList();
      return new StoredName(
          replicas, replicas.stream().map(SavedCrdt::indexEntry).toList(), null);
    } catch (DamagedReplicaException damage) {
      List<Digest> damaged = indexed(object, name);
      boolean discarded = !dropped.isEmpty()
          && damaged.stream().allMatch(each -> dropped.contains(each.key().type()));
      return discarded ? StoredName.NONE : new StoredName(List.of(), damaged, damage);
    }
  }

  /** Returns the digests under a name without reading its states. */
  private List<Digest> indexed(ObjectKey object, String name) {
    List<Digest> found = new ArrayList<>(1);
    for (CrdtType type : function.evicted.types()) {
      CrdtKey key = new CrdtKey(object, name, type);
      long hash = KeyHash.of(key);
      stored.scanDigests(object.function(), hash, hash, each -> {
        if (each.key().equals(key)) {
          found.add(each);
        }
        return true;
      });
    }
    return found;
  }

  /**
   * Returns handles for the replicas of a name that never change, and have the version {@link
   * Versions#EVICTED}.
   *
   * @throws DamagedReplicaException if the name is damaged
   */
  List<CrdtHandle> detached(StoredName name, int era) {
    if (name.damage() != null) {
      throw name.damage();
    }
    List<CrdtHandle> handles = new ArrayList<>(name.replicas().size());
    for (int i = 0; i < name.replicas().size(); i++) {
      SavedCrdt saved = name.replicas().get(i);
      boolean fetched = function.evicted.wasFetched(name.digests().get(i), era);
      Published state = Published.of(
          saved.state(), fetched, Versions.EVICTED, Versions.EVICTED, saved.replica(), 0);
      CrdtHandle handle = new CrdtHandle(saved.key(), Durability.NONE, state);
      handle.setNumber(saved.number(), state);
      handles.add(handle);
    }
    if (handles.size() > 1) {
      ObjectReplicas.link(handles);
    }
    return handles;
  }
}
