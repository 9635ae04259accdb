package io.miso.node.storage.checkpoint;

import com.google.protobuf.UnsafeByteOperations;
import io.miso.crdt.Crdt;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.store.Batch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adds checkpoints of one life to a batch, together with the changes to their index entries, counts
 * and totals. It reads the store, but has no effect until the batch is written.
 */
public final class CheckpointBatch {
  /** A heavier state is stored in parts. A delta is joined into the last part until that is as heavy. */
  public static final long PART_WEIGHT = 4 * 1024;

  private static final byte[] NO_VALUE = {};

  private final Checkpoints checkpoints;
  private final Batch batch;
  private final RecordBuffer body = new RecordBuffer(0);
  private final Map<Keys.Name, List<Checkpoint>> names = new HashMap<>();
  private final Map<ObjectKey, ObjectCount> countChanges = new LinkedHashMap<>();
  private final Map<String, FunctionTotals> totalsChanges = new LinkedHashMap<>();
  private final List<CrdtKey> repaired = new ArrayList<>();

  public CheckpointBatch(Checkpoints checkpoints, Batch batch) {
    this.checkpoints = checkpoints;
    this.batch = batch;
  }

  /** Returns a replica's checkpoint, including the changes of this batch. */
  public @Nullable Checkpoint find(CrdtKey key) throws IOException {
    return Checkpoint.find(ofName(Keys.Name.of(key)), key.type());
  }

  /**
   * Saves the read of a name whose checkpoints the caller knows. {@link #put} or {@link #remove} of the same replica must follow.
   *
   * @param summaries null if they are unknown
   */
  public void assume(CrdtKey key, @Nullable List<Checkpoint> summaries) throws IOException {
    if (summaries == null) {
      return;
    }
    Keys.Name name = Keys.Name.of(key);
    assert names.containsKey(name) || areStored(name, summaries) : "wrong summary of " + key;
    names.putIfAbsent(name, summaries);
  }

  private boolean areStored(Keys.Name name, List<Checkpoint> summaries) throws IOException {
    List<Checkpoint> stored = checkpoints.mayHave(name) ? checkpoints.ofName(name) : List.of();
    return (stored.isEmpty() || Checkpoint.isPlain(stored))
        && stored.stream()
            .map(each -> Checkpoint.summary(each.key(), each.entry().dueMs()))
            .toList()
            .equals(summaries);
  }

  /** See {@link Checkpoint#isPlain}. */
  public boolean isPlain(CrdtKey key) throws IOException {
    return Checkpoint.isPlain(ofName(Keys.Name.of(key)));
  }

  /**
   * Replaces a replica's checkpoint.
   *
   * @param delta all changes since the previous checkpoint; null if they are unknown, or not a join
   * @param position see {@link CatalogEntry#position}
   */
  public Checkpoint put(
      CrdtKey key,
      Published published,
      List<SessionRecords.Saved> sessions,
      @Nullable Crdt<?> delta,
      long position)
      throws IOException {
    Crdt<?> state = published.transientState();
    Checkpoint before = find(key);
    Checkpoint.Parts parts = putParts(key, before, state, delta, position);

    new ReplicaCodec()
        .write(
            body.clear(),
            parts.positions().isEmpty() ? published : null,
            published.replica(),
            sessions);

    Checkpoint after = new Checkpoint(
        key,
        statusOf(key, published, sessions),
        new CatalogEntry(position, StoredReplicas.digestOf(state), Math.max(0, published.nextMs())),
        parts,
        UnsafeByteOperations.unsafeWrap(body.toArray()));
    replace(key, before, after);
    return after;
  }

  private static Checkpoint.Status statusOf(
      CrdtKey key, Published published, List<SessionRecords.Saved> sessions) {
    if (!sessions.isEmpty() || !StoredReplicas.isEvictable(key.type(), published)) {
      return Checkpoint.Status.RESIDENT;
    }
    return published.isLive() ? Checkpoint.Status.INDEXED : Checkpoint.Status.TOMBSTONE;
  }

  public void remove(CrdtKey key) throws IOException {
    Checkpoint before = find(key);
    if (before != null) {
      deleteParts(before);
      replace(key, before, null);
    }
  }

  /** Returns the damaged replicas that this batch replaces or removes. */
  public List<CrdtKey> repaired() {
    return repaired;
  }

  /** Completes the batch, and returns the action that must run once it is written. */
  public Runnable finish() throws IOException {
    for (Map.Entry<ObjectKey, ObjectCount> change : countChanges.entrySet()) {
      ObjectKey object = change.getKey();
      if (!change.getValue().equals(ObjectCount.NONE)) {
        ObjectCount before = checkpoints.count(object);
        ObjectCount after = before.plus(change.getValue());
        checkpoints.putCount(object, after, batch);
        totalsOf(object).addObjects(Integer.signum(after.live()) - Integer.signum(before.live()));
      }
    }
    List<Runnable> actions = new ArrayList<>();
    for (Map.Entry<String, FunctionTotals> change : totalsChanges.entrySet()) {
      actions.add(checkpoints.totals.append(change.getKey(), change.getValue(), batch));
    }
    return () -> actions.forEach(Runnable::run);
  }

  /** Writes only the delta of a large state, until the deltas together are as heavy as the state. */
  private Checkpoint.Parts putParts(
      CrdtKey key,
      @Nullable Checkpoint before,
      Crdt<?> state,
      @Nullable Crdt<?> delta,
      long position)
      throws IOException {
    Checkpoint.Parts old = before == null ? Checkpoint.Parts.NONE : before.parts();
    if (delta != null
        && !old.positions().isEmpty()
        && old.deltaWeight() + delta.weight() < state.weight()) {
      return delta.isEmpty() ? old : appendPart(key, old, delta, position);
    }
    if (before != null) {
      deleteParts(before);
    }
    if (state.weight() <= PART_WEIGHT) {
      return Checkpoint.Parts.NONE;
    }
    putPart(key, position, state);
    return new Checkpoint.Parts(List.of(position), 0, 0);
  }

  private Checkpoint.Parts appendPart(
      CrdtKey key, Checkpoint.Parts old, Crdt<?> delta, long position) throws IOException {
    List<Long> positions = new ArrayList<>(old.positions());
    long earlierWeight = old.deltaWeight();
    Crdt<?> part = delta;
    if (positions.size() > 1 && old.lastWeight() < PART_WEIGHT) {
      long last = positions.remove(positions.size() - 1);
      part = Crdt.join(checkpoints.part(key, last), delta);
      earlierWeight -= old.lastWeight();
      batch.delete(checkpoints.keys.part(key, last));
    }
    positions.add(position);
    putPart(key, position, part);
    return new Checkpoint.Parts(positions, earlierWeight + part.weight(), part.weight());
  }

  private void putPart(CrdtKey key, long position, Crdt<?> part) {
    batch.put(checkpoints.keys.part(key, position), ReplicaCodec.encodePart(part));
  }

  private void deleteParts(Checkpoint checkpoint) {
    for (long position : checkpoint.parts().positions()) {
      batch.delete(checkpoints.keys.part(checkpoint.key(), position));
    }
  }

  private void replace(CrdtKey key, @Nullable Checkpoint before, @Nullable Checkpoint after)
      throws IOException {
    if (before != null) {
      if (after == null || after.status() != before.status()) {
        batch.delete(checkpoints.catalogKey(before));
      }
      Optional.ofNullable(checkpoints.listKey(before)).ifPresent(batch::delete);
      count(before, -1);
      if (before.isDamaged()) {
        repaired.add(key);
      }
    }
    if (after != null) {
      batch.put(checkpoints.catalogKey(after), after.entry().encode());
      Optional.ofNullable(checkpoints.listKey(after)).ifPresent(due -> batch.put(due, NO_VALUE));
      count(after, 1);
    }
    Keys.Name name = Keys.Name.of(key);
    List<Checkpoint> ofName = Checkpoint.replace(ofName(name), key.type(), after);
    names.put(name, ofName);
    checkpoints.putName(name, ofName, batch);
  }

  private void count(Checkpoint checkpoint, int sign) {
    if (checkpoint.isIndexed()) {
      countChanges.merge(
          checkpoint.key().object(), ObjectCount.of(checkpoint, sign), ObjectCount::plus);
      totalsOf(checkpoint.key().object()).addReplica(checkpoint, sign);
    }
  }

  private FunctionTotals totalsOf(ObjectKey object) {
    return totalsChanges.computeIfAbsent(object.function(), function -> new FunctionTotals());
  }

  private List<Checkpoint> ofName(Keys.Name name) throws IOException {
    List<Checkpoint> known = names.get(name);
    if (known == null) {
      known = checkpoints.mayHave(name) ? checkpoints.ofName(name) : List.of();
      names.put(name, known);
    }
    return known;
  }
}
