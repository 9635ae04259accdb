package io.miso.node.storage.checkpoint;

import com.google.protobuf.UnsafeByteOperations;
import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.crdt.PagedState;
import io.miso.node.codec.record.Encodable;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.pages.PageRoot;
import io.miso.node.storage.pages.StoredPages;
import io.miso.node.storage.space.Headroom;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds checkpoints of one life to a batch, together with the changes to their index entries, counts
 * and totals. It reads the store, and may write chunks and pages ahead, but changes no checkpoint until the batch is written.
 */
public final class CheckpointBatch {
  /** A heavier state is stored in parts. A delta is joined into the last part until that is as heavy. */
  public static final long PART_WEIGHT = 4 * 1024;

  /** The keys and index entries of a checkpoint. */
  static final int OVERHEAD_BYTES = 128;

  private static final byte[] NO_VALUE = {};

  /** The checkpoints of all types under one name, including the changes of this batch. */
  private static final class OfName {
    private final Keys.Name name;
    private List<Checkpoint> all;

    private OfName(Keys.Name name, List<Checkpoint> all) {
      this.name = name;
      this.all = all;
    }
  }

  private final Checkpoints checkpoints;
  private final Batch batch;
  private final ReplicaCodec codec = new ReplicaCodec();
  private final RecordBuffer body = new RecordBuffer(0);
  private final Map<Keys.Name, OfName> names = new HashMap<>();
  private final Map<ObjectKey, ObjectCount> countChanges = new LinkedHashMap<>();
  private final Map<String, FunctionTotals> totalsChanges = new LinkedHashMap<>();
  private final List<CrdtKey> repaired = new ArrayList<>();
  private final List<Runnable> whenWritten = new ArrayList<>();

  /** The steps for one replica all use the same name. */
  private @Nullable OfName latest;

  public CheckpointBatch(Checkpoints checkpoints, Batch batch) {
    this.checkpoints = checkpoints;
    this.batch = batch;
  }

  /** Returns a replica's checkpoint, including the changes of this batch. */
  public @Nullable Checkpoint find(CrdtKey key) throws IOException {
    return Checkpoint.find(ofName(key).all, key.type());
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
    latest = names.computeIfAbsent(name, same -> new OfName(name, summaries));
  }

  /**
   * Reads the checkpoints of replicas by one scan, as far as few others lie between them. A lookup costs several times as much as a step of a scan.
   *
   * @param neighbours at least one
   */
  public void readAhead(List<CrdtKey> neighbours) throws IOException {
    List<byte[]> stored = neighbours.stream().map(checkpoints.keys::state).toList();
    byte[] last = Collections.max(stored, Arrays::compareUnsigned);
    KeyRange range = KeyRange.of(
        Collections.min(stored, Arrays::compareUnsigned), Arrays.copyOf(last, last.length + 1));
    Scans.Page page = Scans.page(checkpoints.store, range, 2 * neighbours.size());
    Map<ByteBuffer, byte[]> found = new HashMap<>();
    page.entries().forEach(entry -> found.put(ByteBuffer.wrap(entry.getKey()), entry.getValue()));
    KeyRange unread = page.rest();
    for (int i = 0; i < stored.size(); i++) {
      if (unread != null && unread.contains(stored.get(i))) {
        continue;
      }
      Keys.Name name = Keys.Name.of(neighbours.get(i));
      byte[] value = found.get(ByteBuffer.wrap(stored.get(i)));
      names.putIfAbsent(
          name, new OfName(name, value == null ? List.of() : Checkpoint.decode(name, value)));
    }
  }

  private boolean areStored(Keys.Name name, List<Checkpoint> summaries) throws IOException {
    List<Checkpoint> stored = read(name);
    return (stored.isEmpty() || Checkpoint.isPlain(stored))
        && stored.stream()
            .map(each -> Checkpoint.summary(each.key(), each.entry().dueMs()))
            .toList()
            .equals(summaries);
  }

  /** See {@link Checkpoint#isPlain}. */
  public boolean isPlain(CrdtKey key) throws IOException {
    return Checkpoint.isPlain(ofName(key).all);
  }

  /**
   * Replaces a replica's checkpoint. A collection stays in parts if its delta can be appended, because moving it into pages needs space for a copy.
   *
   * @param delta all changes since the previous checkpoint; null if they are unknown, or not a join
   * @param position see {@link CatalogEntry#position}
   * @throws DamagedReplicaException if the state has lost a page; the batch is then unchanged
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
    PagedState paged =
        published.isPaged() && !isAppendable(before, state, delta) ? PagedState.of(state) : null;
    // Without its pages, a collection is as slow to load as it was before.
    boolean staysResident =
        published.isPaged() && paged == null && before != null && !before.isIndexed();
    Checkpoint.Parts parts = paged == null
        ? putParts(key, before, state, delta, position)
        : putPages(key, before, paged);
    Encodable inline = paged == null ? published : Encodable.of(paged.header());

    codec
        .restart()
        .write(
            body.clear(),
            parts.positions().isEmpty() ? inline : null,
            published.replica(),
            sessions);

    Checkpoint after = new Checkpoint(
        key,
        staysResident ? Checkpoint.Status.RESIDENT : statusOf(key, published, sessions),
        new CatalogEntry(position, StoredReplicas.digestOf(state), Math.max(0, published.nextMs())),
        parts,
        UnsafeByteOperations.unsafeWrap(body.toArray()));
    replace(key, before, after);
    return after;
  }

  /**
   * Returns true if a budget has the space for a {@link #put}, and takes it.
   *
   * @param delta is called only if the whole state does not fit
   */
  public boolean fits(
      Headroom.Budget budget,
      boolean grows,
      CrdtKey key,
      Published published,
      Supplier<@Nullable Crdt<?>> delta)
      throws IOException {
    long wholeBytes =
        published.isPaged() ? PagedState.heapBytes(published.transientState()) : published.weight();
    if (budget.take(wholeBytes + OVERHEAD_BYTES, grows)) {
      return true;
    }
    Crdt<?> change = delta.get();
    return change != null
        && isAppendable(find(key), published.transientState(), change)
        && budget.take(change.weight() + OVERHEAD_BYTES, grows);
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

  /** Replaces a replica's checkpoint by the marker of a lost state, which keeps its position and digest. */
  public void putDamaged(CrdtKey key, Published lost, long position) throws IOException {
    Checkpoint before = find(key);
    if (before != null) {
      deleteParts(before);
    }
    CatalogEntry entry =
        new CatalogEntry(position, StoredReplicas.digestOf(lost.transientState()), Deadlines.NEVER);
    replace(key, before, Checkpoint.damaged(key, entry, lost.isTombstone()));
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
    List<Runnable> actions = new ArrayList<>(whenWritten);
    for (Map.Entry<String, FunctionTotals> change : totalsChanges.entrySet()) {
      actions.add(checkpoints.totals.append(change.getKey(), change.getValue(), batch));
    }
    return () -> actions.forEach(Runnable::run);
  }

  private Checkpoint.Parts putPages(CrdtKey key, @Nullable Checkpoint before, PagedState state)
      throws IOException {
    StoredPages pages = checkpoints.pages.of(key);
    PageRoot root = pages.save(state);
    if (before != null && before.parts().pages() == null) {
      deleteParts(before);
    }
    whenWritten.add(pages.stageUsage(state, batch));
    return new Checkpoint.Parts(root);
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
    if (delta != null && isAppendable(before, state, delta)) {
      return delta.isEmpty() ? old : appendPart(key, old, delta, position);
    }
    Checkpoint.Parts parts = Checkpoint.Parts.NONE;
    byte[] part = null;
    if (needsChunks(state)) {
      // The last weight keeps deltas from being joined into a chunk.
      parts = new Checkpoint.Parts(
          new ChunkWriter(checkpoints).write(key, state, old, position, batch), 0, PART_WEIGHT);
    } else if (state.weight() > PART_WEIGHT) {
      part = ReplicaCodec.encodePart(state);
      parts = new Checkpoint.Parts(List.of(position), 0, 0);
    }
    // After the reads of the state, but before a part that may have the position of an old one.
    if (before != null) {
      deleteParts(before);
    }
    if (part != null) {
      batch.put(checkpoints.keys.part(key, position), part);
    }
    return parts;
  }

  private static boolean isAppendable(
      @Nullable Checkpoint before, Crdt<?> state, @Nullable Crdt<?> delta) {
    return before != null
        && delta != null
        && !before.parts().positions().isEmpty()
        && before.parts().deltaWeight() + delta.weight() < state.weight();
  }

  private Checkpoint.Parts appendPart(
      CrdtKey key, Checkpoint.Parts old, Crdt<?> delta, long position) throws IOException {
    List<Long> positions = new ArrayList<>(old.positions());
    long earlierWeight = old.deltaWeight();
    if (needsChunks(delta)) {
      positions.addAll(new ChunkWriter(checkpoints).write(key, delta, old, position, batch));
      return new Checkpoint.Parts(positions, earlierWeight + delta.weight(), PART_WEIGHT);
    }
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

  private static boolean needsChunks(Crdt<?> value) {
    return value.weight() > ChunkWriter.CHUNK_WEIGHT && value.entryCount() > 1;
  }

  private void putPart(CrdtKey key, long position, Crdt<?> part) {
    batch.put(checkpoints.keys.part(key, position), ReplicaCodec.encodePart(part));
  }

  private void deleteParts(Checkpoint checkpoint) throws IOException {
    if (checkpoint.parts().pages() != null) {
      whenWritten.add(checkpoints.pages.of(checkpoint.key()).stageUsage(null, batch));
    }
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
    OfName ofName = ofName(key);
    ofName.all = Checkpoint.replace(ofName.all, key.type(), after);
    checkpoints.putName(ofName.name, ofName.all, batch);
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

  private OfName ofName(CrdtKey key) throws IOException {
    Keys.Name name = Keys.Name.of(key);
    OfName known = latest != null && latest.name.equals(name) ? latest : names.get(name);
    if (known == null) {
      known = new OfName(name, read(name));
      names.put(name, known);
    }
    latest = known;
    return known;
  }

  private List<Checkpoint> read(Keys.Name name) throws IOException {
    return checkpoints.mayHave(name) ? checkpoints.ofName(name) : List.of();
  }
}
