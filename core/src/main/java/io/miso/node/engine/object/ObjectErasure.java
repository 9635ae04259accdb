package io.miso.node.engine.object;

import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.engine.table.StoredReplicas.Digest;
import io.miso.node.engine.table.StoredReplicas.Numbered;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Removes replicas of one frozen object, and leaves no tombstones. Evicted replicas with content are removed without being loaded. */
public final class ObjectErasure {
  /** @param evicted the number of the object's indexed replicas with content */
  private record Page(int evicted, List<Numbered> checkpoints) {}

  private final ObjectCore object;
  private final Set<CrdtKey> remaining;

  private ObjectErasure(ObjectCore object, List<CrdtKey> keys) {
    this.object = object;
    this.remaining = new LinkedHashSet<>(keys);
  }

  /** Starts the erasure, on the object's loop. It is fastest if the evicted keys are consecutive on disk. */
  public static void start(ObjectCore object, List<CrdtKey> keys, Runnable done) {
    new ObjectErasure(object, keys).readIndex(done);
  }

  private void readIndex(Runnable done) {
    List<CrdtKey> evicted = remaining.stream().filter(this::isOnlyOnDisk).toList();
    if (evicted.isEmpty()) {
      removeRemaining(done);
      return;
    }
    // The pin stops evictions, so a replica that is loaded meanwhile is still in memory afterwards.
    Runnable unpin = object.backlog().pin(Backlog.WHOLE_OBJECT);
    StoredReplicas stored = object.durability().stored();
    ObjectKey key = object.key();
    object
        .shard()
        .offload(
            object.shard().workers.bulkLoader(),
            () -> new Page(
                stored.count(key), stored.numbers(key, evicted.get(0).name(), evicted.size())),
            page -> {
              discard(page, Set.copyOf(evicted));
              removeRemaining(done);
              unpin.run();
            });
  }

  private boolean isOnlyOnDisk(CrdtKey key) {
    return object.any(key.name()) == null
        && !object.isPinned(key.name())
        && !object.replicas.isHidden(key);
  }

  private void discard(Page page, Set<CrdtKey> wereEvicted) {
    object.countEvicted(page.evicted());
    List<Digest> discarded = new ArrayList<>();
    for (Numbered checkpoint : page.checkpoints()) {
      CrdtKey key = checkpoint.key();
      if (checkpoint.isLive() && wereEvicted.contains(key) && isOnlyOnDisk(key)) {
        remaining.remove(key);
        discarded.add(new Digest(key, KeyHash.of(key), 0, false));
      }
    }
    object.discardEvicted(discarded, () -> {});
  }

  private void removeRemaining(Runnable done) {
    List<Incoming> removals = remaining.stream()
        .map(key -> new Incoming(key, key.type().empty(), true))
        .toList();
    // A replay removes damaged replicas too, which is no failure here.
    ObjectReplay.start(object, removals, null, () -> {}, done);
  }
}
