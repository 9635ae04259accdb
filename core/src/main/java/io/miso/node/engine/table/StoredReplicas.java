package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The checkpointed replicas that need not be in memory (docs/adr/0031-eviction.md).
 * Thread-safe. Methods that read the disk say so; an event loop may call only the others. Reads
 * throw {@link io.miso.node.operation.NodeLeftException} once storage is closed.
 *
 * <p><b>Contents.</b> A checkpoint is <i>indexed</i> if its state was {@link #isEvictable} and no
 * session results were stored with it. This interface shows exactly the indexed checkpoints, as of
 * a commit that is not older than the last completed one. It ignores the journal and the replicas
 * in memory. Storage passes every other replica to the engine at startup, in {@link SavedCopies}:
 * those whose checkpoint is not indexed, and those whose changes the start had to leave in the journal.
 *
 * <p><b>Memory wins.</b> Loading a replica leaves its checkpoint in place, and the checkpoint may
 * then be out of date. The engine ignores it while the replica is in memory. A replica is
 * <i>evicted</i> if it is indexed and not in memory. Storage guarantees:
 *
 * <ol>
 *   <li>The checkpoint of an evicted replica is its latest state, and does not change.
 *   <li>A checkpoint is replaced only by a later state, in one step for readers.
 *   <li>The commit that records {@link Durability#dropped} also removes the checkpoint from the
 *       index, before {@link Durability#whenSaved} reports it. Until then the engine hides it.
 * </ol>
 *
 * A reader on any thread therefore checks memory first and this interface second. It then gets a
 * state that is at least as recent as the start of its read, whatever is loaded or evicted meanwhile.
 *
 * <p><b>Counts.</b> The engine reads {@link #totals} once, and from then on adds
 * what it evicts and subtracts what it loads. Checkpoints do not affect its figures.
 *
 * <p><b>Not stored:</b> versions, and whether peers have contributed to a replica or were asked for
 * it. A loaded replica gets a new version, and counts as changed by a peer. The engine keeps the
 * fetch status per range of key hashes.
 *
 * <p><b>Damage.</b> A replica whose state is damaged stays indexed, and becomes indexed if it was
 * not, with any digest if that is lost too. Only {@link #read} fails for it, until {@link #discard}.
 */
public interface StoredReplicas {
  /** Replicas are counted per range of key hashes. The hashes of a range share this many leading bits. */
  int RANGE_BITS = 12;

  /** A state up to this weight is evicted on any heap. A larger one takes so long to unpack that its caller would notice. */
  long MAX_BYTES = 1 << 20;

  /** A heavier state without pages is evicted if its {@link HeapEstimate} is within this. Loading it then takes less than a second, and leaves room for other work. */
  long MAX_HEAP_BYTES = Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

  /** For a node without storage. */
  StoredReplicas NONE = new NoStoredReplicas();

  /**
   * The indexed replicas of one function.
   *
   * @param objects the number of objects that have at least one with content
   * @param types the numbers of those with content
   * @param ranges the numbers of those with content by {@link #rangeOf}
   */
  record Totals(
      int objects,
      Map<CrdtType, Integer> types,
      Map<CrdtType, Integer> tombstones,
      Map<Integer, Integer> ranges) {}

  /**
   * One indexed replica, as the audit compares it.
   *
   * @param hash {@code KeyHash.of(key)}
   * @param digest see {@link #digestOf}
   */
  record Digest(CrdtKey key, long hash, long digest, boolean isTombstone) {}

  /**
   * A checkpoint and the {@link CrdtHandle#number} of its state.
   *
   * @param isLive true if it is known to have had content when it was written
   */
  record Numbered(CrdtKey key, long number, boolean isLive) {}

  /** A replica and the {@link Published#nextMs} of its checkpointed state. */
  record Due(CrdtKey key, long dueMs) {}

  /** An object and the number of its indexed replicas with content; 0 if it has only tombstones. */
  record StoredObject(String objectId, int replicas) {}

  /** Returns false for bounded counters, whose rights peers may ask for, for huge states without pages, and for empty ones whose deadline is still to come. */
  static boolean isEvictable(CrdtType type, Published state) {
    return (state.isLive() || (state.isTombstone() && !state.isEmptyWithDeadline()))
        && type != CrdtType.BOUNDED_COUNTER
        && (state.weight() <= MAX_BYTES
            || state.isPaged()
            || HeapEstimate.of(state) <= MAX_HEAP_BYTES);
  }

  static int rangeOf(long keyHash) {
    return (int) (keyHash >>> (Long.SIZE - RANGE_BITS));
  }

  /** Returns the digest of a state. It is never 0, which means "absent" to peers. */
  static long digestOf(Crdt<?> state) {
    long digest = state.digest();
    return digest == 0 ? 1 : digest;
  }

  /**
   * Returns the totals of each function that has indexed replicas. May read the disk, but does not
   * scan replicas. The engine calls this at startup, before any {@link SavedCrdt#loaded}; the index
   * must not change between the two.
   */
  Map<String, Totals> totals();

  /** Returns false only if the object has no indexed replica. Never reads the disk. */
  boolean mayContain(ObjectKey object);

  /** Returns false only if no replica of any type is indexed under the name. Never reads the disk. */
  boolean mayContain(ObjectKey object, String name);

  /** Returns the number of an object's indexed replicas with content. Reads the disk. */
  int count(ObjectKey object);

  /**
   * Reads the indexed replicas of all types under a name from disk. They have no session results.
   * The read itself changes nothing; the engine calls {@link SavedCrdt#loaded} only if it keeps the
   * replica in memory, and then before the replica changes.
   *
   * @throws DamagedReplicaException if one of them is damaged
   */
  List<SavedCrdt> read(ObjectKey object, String name);

  /** Returns the key of a name's only checkpoint, if that is indexed and certain to have content at a time. Reads the disk, but decodes no state. */
  Optional<CrdtKey> liveKey(ObjectKey object, String name, long timeMs);

  /**
   * Returns the first names of an object's checkpoints, each once, in the order of their UTF-8
   * bytes. It omits those with only indexed tombstones. It includes those that are not indexed, so that a scan finds a replica that is loaded and
   * checkpointed again meanwhile. Returns fewer than the limit only if there are no more. Reads the disk.
   *
   * @param from the lowest name to return
   */
  List<String> names(ObjectKey object, String from, int limit);

  /** Like {@link #names}, with the numbers and the tombstones. The page ends with all types of its last name, so it may exceed the limit. */
  List<Numbered> numbers(ObjectKey object, String from, int limit);

  /**
   * Returns a page of a function's indexed tombstones, in a fixed order. Reads the disk, but no states.
   *
   * @param after the last key of the previous page; null for the first page
   */
  List<Numbered> tombstones(String function, @Nullable CrdtKey after, int limit);

  /** Like {@link #names}, for the ids of a function's objects that have indexed replicas. */
  List<StoredObject> objects(String function, String from, int limit);

  /**
   * Visits a function's indexed replicas with content by ascending unsigned key hash, until the visitor returns
   * false. Both bounds are included. Reads the disk, but no states. The visitor does not block.
   */
  void scanDigests(String function, long firstHash, long lastHash, Predicate<Digest> visitor);

  /**
   * Visits the indexed replicas of all functions that have content and an expiry event, by ascending time, until
   * the visitor returns false. Reads the disk, but no states. The visitor does not block.
   *
   * @param fromMs the earliest time to visit; at least 0
   */
  void scanDue(long fromMs, Predicate<Due> visitor);

  /**
   * Checkpoints replicas soon, so that {@link #release} succeeds unless they change again. Skips
   * those that have been dropped or released. Does not block.
   *
   * @param done runs after the attempt, also if it failed; it only sends a message
   */
  void checkpoint(List<? extends CrdtHandle> replicas, Runnable done);

  /**
   * Forgets a replica that is about to be evicted. Its event loop calls this, and only if {@link
   * CrdtHandle#mayLeave} is true. Does not block.
   *
   * @return false, without any effect, unless the replica has an indexed checkpoint with the version
   *     and the {@link Published#nextMs} of {@link CrdtHandle#durable}, and no commit is writing it
   */
  boolean release(CrdtHandle replica);

  /**
   * Returns a page of the replicas that are known to be damaged, in a fixed order. Reads the disk if there are any.
   *
   * @param after the last key of the previous page; null for the first page
   */
  List<CrdtKey> damaged(@Nullable CrdtKey after, int limit);

  /**
   * Removes an indexed replica that cannot be read, as {@link Durability#dropped} does for one in
   * memory. The engine calls this within {@link Durability#atOnce}, where it may also create a new
   * replica with the same key, or replace the state of a damaged one in memory. Does not block.
   */
  void discard(CrdtKey key);

  LostPages lostPages();
}
