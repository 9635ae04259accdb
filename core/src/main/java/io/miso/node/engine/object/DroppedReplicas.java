package io.miso.node.engine.object;

import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.List;

/**
 * The replicas of a shard that were dropped, but whose checkpoints may still be on disk. Their
 * objects hide the checkpoints, and stay in memory, until the next commit has removed them.
 */
final class DroppedReplicas {
  private record Dropped(ObjectCore object, CrdtKey key) {}

  private final Shard shard;
  private List<Dropped> next = new ArrayList<>();
  private boolean awaitsCommit;

  DroppedReplicas(Shard shard) {
    this.shard = shard;
  }

  /** Ends one {@link io.miso.node.engine.table.ObjectReplicas#hide} after a commit. Storage must know of the drop already. */
  void add(ObjectCore object, CrdtKey key) {
    next.add(new Dropped(object, key));
    if (!awaitsCommit) {
      awaitCommit();
    }
  }

  private void awaitCommit() {
    List<Dropped> batch = next;
    next = new ArrayList<>();
    awaitsCommit = true;
    shard.scope.durability().whenSaved(() -> {
      shard.tellEach(batch, DroppedReplicas::unhide);
      shard.tell(this::committed);
    });
  }

  private static void unhide(Dropped dropped) {
    dropped.object().replicas.unhide(dropped.key());
    dropped.object().release();
  }

  private void committed() {
    awaitsCommit = false;
    if (!next.isEmpty()) {
      awaitCommit();
    }
  }
}
