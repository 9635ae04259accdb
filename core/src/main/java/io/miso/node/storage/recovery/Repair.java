package io.miso.node.storage.recovery;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.checkpoint.CatalogEntry;
import io.miso.node.storage.checkpoint.Checkpoint;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.checkpoint.FunctionTotals;
import io.miso.node.storage.checkpoint.ObjectCount;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Keys.Family;
import io.miso.node.storage.format.Metadata;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyRange;
import io.miso.node.storage.store.KeyValueStore;
import io.miso.node.storage.store.Loss;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the checkpoints of one life consistent again after the store has lost ranges of keys. A key
 * in such a range may be missing, out of date, or back after its deletion.
 *
 * <p>Each replica has two records, its state and its {@link CatalogEntry}, and the one outside the
 * lost ranges is right. A lost state becomes a marker that fails reads; everything else is rebuilt
 * from the states, except for pages, which the running node checks. A repair needs little memory, and may be interrupted and repeated.
 */
public final class Repair {
  private static final Logger LOG = LoggerFactory.getLogger(Repair.class);
  private static final long MAX_BATCH_BYTES = 1 << 20;
  private static final int MAX_LOGGED = 100;
  private static final byte[] NO_VALUE = {};
  private static final List<Family> CATALOG =
      List.of(Family.DIGEST, Family.RESIDENT, Family.TOMBSTONE);

  private static final Set<Family> NOT_REBUILT =
      Set.of(Family.STATE, Family.PART, Family.PAGE, Family.TRANSIENT_PAGE, Family.PAGE_USAGE);

  private final Checkpoints checkpoints;
  private final KeyValueStore store;
  private final Keys keys;
  private final Loss loss;
  private final boolean local;

  /** The names that {@link #batch} changes. */
  private final Map<Keys.Name, List<Checkpoint>> changedNames = new HashMap<>();

  private final List<Runnable> whenWritten = new ArrayList<>();
  private Batch batch = new Batch();
  private int damaged;
  private long lastPosition;

  private @Nullable ObjectKey object;
  private ObjectCount objectCount = ObjectCount.NONE;
  private FunctionTotals totals = new FunctionTotals();

  public Repair(Checkpoints checkpoints, Loss loss) {
    this.checkpoints = checkpoints;
    this.store = checkpoints.store;
    this.keys = checkpoints.keys;
    this.loss = loss;
    this.local = !isLost(Family.STATE) || CATALOG.stream().noneMatch(this::isLost);
  }

  /** Returns false if both records of a replica may be lost, so that the repair cannot name all damage. */
  public boolean isLocal() {
    return local;
  }

  /** Repairs the life, and returns the latest journal position that a checkpoint includes, or 0 if it read none. */
  public long run() throws IOException {
    if (!loss.isEmpty()) {
      // Any loss may have changed a document, or its index. The running node builds them again.
      store.write(new Batch().deleteRange(keys.all(Family.INDEX)));
    }
    if (!Metadata.isLost(store, loss) && Stream.of(Family.values()).noneMatch(this::isLost)) {
      return 0;
    }
    if (isLost(Family.STATE)) {
      for (Family family : CATALOG) {
        Scans.forEach(store, keys.all(family), this::check);
      }
    }
    deleteDoubtfulIndexEntries();
    flush();
    checkpoints.forEach(this::reindex);
    moveTo(null);

    flush();
    checkpoints.totals.invalidate();
    if (damaged > MAX_LOGGED) {
      LOG.error("{} more CRDTs are damaged on this node", damaged - MAX_LOGGED);
    }
    return lastPosition;
  }

  private boolean isLost(Family family) {
    return loss.overlaps(keys.all(family));
  }

  /** Marks the replica of a catalog entry as damaged, unless its state is intact. */
  private void check(byte[] catalogKey, byte[] value) throws IOException {
    CrdtKey key = Keys.replicaOf(catalogKey);
    if (!loss.covers(keys.state(key))) {
      return;
    }
    CatalogEntry entry = CatalogEntry.decode(value);
    Checkpoint found = Checkpoint.find(ofName(Keys.Name.of(key)), key.type());
    boolean isCurrent = found != null
        && (loss.covers(catalogKey)
            ? found.entry().position() >= entry.position()
            : found.entry().equals(entry)
                && Arrays.equals(checkpoints.catalogKey(found), catalogKey));
    if (!isCurrent) {
      batch.delete(catalogKey);
      markDamaged(key, entry, Arrays.equals(catalogKey, keys.tombstone(key)));
    }
  }

  private Checkpoint markDamaged(CrdtKey key, CatalogEntry lost, boolean wasTombstone)
      throws IOException {
    Checkpoint marker = Checkpoint.damaged(key, lost, wasTombstone);
    batch
        .delete(keys.resident(key))
        .delete(keys.tombstone(key))
        .delete(keys.due(key, lost.dueMs()));
    batch.put(keys.digest(key), marker.entry().encode()).put(keys.damaged(key), NO_VALUE);
    Scans.forEach(store, keys.parts(key), (part, value) -> batch.delete(part));
    if (hasPages(key)) {
      whenWritten.add(checkpoints.pages.of(key).stageUsage(null, batch));
    }
    replace(key, marker);
    if (++damaged <= MAX_LOGGED) {
      LOG.error("the stored state of {} is damaged; the node fetches it from a peer", key);
    }
    return marker;
  }

  private boolean hasPages(CrdtKey key) throws IOException {
    for (KeyRange range : keys.pages(key).ranges()) {
      if (!Scans.page(store, range, 1).entries().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private void deleteDoubtfulIndexEntries() {
    for (Family family : Family.values()) {
      KeyRange all = keys.all(family);
      boolean isDerived =
          family == Family.OBJECT || family == Family.DUE || family == Family.DAMAGED;
      if (family == Family.TOTALS || (isDerived && !local)) {
        batch.deleteRange(all);
      } else if (!NOT_REBUILT.contains(family)) {
        loss.ranges().stream()
            .filter(all::overlaps)
            .forEach(lost -> batch.deleteRange(all.intersection(lost)));
      }
    }
  }

  /** Writes the index entries of a checkpoint that may be missing, and counts the checkpoint. */
  private void reindex(Checkpoint found) throws IOException {
    CrdtKey key = found.key();
    if (loss.covers(keys.state(key)) && wasDeleted(key)) {
      replace(key, null);
      return;
    }
    Checkpoint checkpoint =
        hasAllParts(found) ? found : markDamaged(key, found.entry(), found.isTombstone());
    if (checkpoint.parts().pages() != null
        && keys.pages(key).ranges().stream().anyMatch(loss::overlaps)) {
      checkpoints.pages.suspect(key, "the store has lost some of its keys");
    }
    lastPosition = Math.max(lastPosition, checkpoint.entry().position());
    byte[] catalogKey = checkpoints.catalogKey(checkpoint);
    if (!local || loss.covers(catalogKey)) {
      batch.put(catalogKey, checkpoint.entry().encode());
    }
    byte[] listKey = checkpoints.listKey(checkpoint);
    if (listKey != null && (!local || loss.covers(listKey))) {
      batch.put(listKey, NO_VALUE);
    }
    if (checkpoint.isIndexed()) {
      moveTo(key.object());
      objectCount = objectCount.plus(ObjectCount.of(checkpoint, 1));
      totals.addReplica(checkpoint, 1);
    }
    flushIfFull();
  }

  /** Returns true if the catalog proves that the replica does not exist. */
  private boolean wasDeleted(CrdtKey key) throws IOException {
    for (byte[] catalogKey : List.of(keys.digest(key), keys.resident(key), keys.tombstone(key))) {
      if (loss.covers(catalogKey) || store.get(catalogKey) != null) {
        return false;
      }
    }
    return true;
  }

  private boolean hasAllParts(Checkpoint checkpoint) throws IOException {
    for (long position : checkpoint.parts().positions()) {
      byte[] part = keys.part(checkpoint.key(), position);
      if (loss.covers(part) && store.get(part) == null) {
        return false;
      }
    }
    return true;
  }

  /** Completes the count of the previous object, and the totals of its function, unless the next replica belongs to them. */
  private void moveTo(@Nullable ObjectKey next) throws IOException {
    ObjectKey previous = object;
    object = next;
    if (previous == null || previous.equals(next)) {
      return;
    }
    if (!checkpoints.count(previous).equals(objectCount)) {
      checkpoints.putCount(previous, objectCount, batch);
    }
    totals.addObjects(Integer.signum(objectCount.live()));
    objectCount = ObjectCount.NONE;
    if (next == null || !next.function().equals(previous.function())) {
      batch.put(keys.totals(previous.function(), 0), totals.encode());
      totals = new FunctionTotals();
    }
  }

  private List<Checkpoint> ofName(Keys.Name name) throws IOException {
    List<Checkpoint> changed = changedNames.get(name);
    return changed != null ? changed : checkpoints.ofName(name);
  }

  private void replace(CrdtKey key, @Nullable Checkpoint replacement) throws IOException {
    Keys.Name name = Keys.Name.of(key);
    List<Checkpoint> ofName = Checkpoint.replace(ofName(name), key.type(), replacement);
    changedNames.put(name, ofName);
    checkpoints.putName(name, ofName, batch);
    flushIfFull();
  }

  private void flushIfFull() throws IOException {
    if (batch.bytes() > MAX_BATCH_BYTES) {
      flush();
    }
  }

  private void flush() throws IOException {
    store.write(batch);
    whenWritten.forEach(Runnable::run);
    whenWritten.clear();
    batch = new Batch();
    changedNames.clear();
  }
}
