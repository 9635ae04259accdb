package io.miso.node.engine;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.object.ObjectCore;
import io.miso.node.engine.object.Replica;
import io.miso.node.engine.object.UnsentChanges;
import io.miso.node.engine.replica.Changes;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** This node's replicas under some names of an object, for background work. It is valid only on the event loop, during {@link Engine#visit}. */
public final class LoadedNames {
  private final ObjectCore object;
  private final List<String> names;
  private final List<Replica> used = new ArrayList<>();

  LoadedNames(ObjectCore object, List<String> names) {
    this.object = object;
    this.names = names;
  }

  public List<String> names() {
    return names;
  }

  public boolean isDamaged(String name) {
    return object.isPinned(name) && object.backlog().damaged(name) != null;
  }

  /** Returns the written replicas under a name, by type number. */
  public List<CrdtHandle> replicas(String name) {
    return object.scope().table().here(object.key(), name);
  }

  /** Changes a replica, and replaces a damaged one. If the change returns a refusal, nothing is applied. */
  public @Nullable Refused change(
      String name, CrdtType type, Function<Changes, @Nullable Refused> change) {
    if (isDamaged(name)) {
      object.replaceDamaged(name, () -> {});
    }
    Replica replica = object.obtain(new CrdtKey(object.key(), name, type), object.isFetched(name));
    used.add(replica);
    try {
      Changes changes = replica.updater().begin(replica);
      Refused refused = change.apply(changes);
      if (refused == null) {
        replica.updater().commit(changes);
      }
      return refused;
    } catch (DamagedReplicaException lostPage) {
      return lostPage.refusal();
    }
  }

  /** Makes the changes reach peers in one frame, and ends the work on the replicas. */
  void release() {
    if (used.size() > 1) {
      UnsentChanges.changedTogether(used);
    }
    used.forEach(object::reconsider);
  }
}
