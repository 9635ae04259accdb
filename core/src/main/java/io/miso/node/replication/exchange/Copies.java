package io.miso.node.replication.exchange;

import io.miso.crdt.Trie;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.EvictedDigests;
import io.miso.node.replication.digest.FunctionDigests;
import io.miso.node.replication.outbox.LogReview;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.site.SiteLink;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** A live view of this node's replicas. */
public interface Copies extends LogReview.Replicas {

  /** A replica, and its latest state that may be sent to peers. */
  record Copy(CrdtKey key, Published latest) {

    /** Returns the whole state to send. */
    public Outbox.Snapshot snapshot() {
      // The acknowledgement of version 0 implies nothing about later states.
      long version = latest.version() == Versions.EVICTED ? 0 : latest.version();
      return new Outbox.Snapshot(latest.state(), version, latest.isLive());
    }
  }

  @Nullable
  Copy of(CrdtKey key);

  /** Returns an object's replicas that are in memory. */
  List<Copy> ofObject(ObjectKey object);

  /** Returns the replicas under a name, or those of the object that are in memory if the name is empty. */
  default List<Copy> asked(CrdtAddress address) {
    String name = address.getName();
    return ofObject(Frames.object(address)).stream()
        .filter(copy -> name.isEmpty() || copy.key().name().equals(name))
        .toList();
  }

  default List<Copy> covered(Covered covered) {
    CrdtKey crdt = covered.crdt();
    if (crdt == null) {
      return ofObject(covered.object());
    }
    Copy copy = of(crdt);
    return copy == null ? List.of() : List.of(copy);
  }

  /**
   * A page of an object's replicas that have a checkpoint.
   *
   * @param versions the version of each that a peer must have
   * @param next the first name of the next page; null if this is the last one
   */
  record Page(Map<CrdtKey, Long> versions, @Nullable String next) {}

  /** Returns the ranges of the function's evicted replicas, or none if the object is known to have no checkpoint. */
  default Trie<EvictedDigests.Range> evictedRanges(ObjectKey object) {
    return Trie.empty();
  }

  /**
   * Reads a page from disk.
   *
   * @param limit the number of names to examine
   * @param keyHash selects among the evicted replicas
   */
  default Page stored(ObjectKey object, String from, int limit, LongPredicate keyHash) {
    return new Page(Map.of(), null);
  }

  /** Returns true if the replica is in memory. No per-peer state is kept for other replicas. */
  @Override
  default boolean isHere(CrdtKey key) {
    Copy copy = of(key);
    return copy != null && copy.latest().version() > 0;
  }

  /** Returns the number of a function's replicas that are in memory. */
  default int here(String function) {
    FunctionDigests digests = digests(function);
    return digests.live().count() + digests.leftovers().count();
  }

  /** Returns true if the latest states of all requested replicas may be sent to peers. */
  default boolean areSaved(CrdtAddress asked) {
    return true;
  }

  /** Returns true if a name has changes that may still be on their way to peers. */
  default boolean isRecent(CrdtAddress asked, long nowMs) {
    return false;
  }

  /** Returns the digests of the function's replicas, for anti-entropy. */
  FunctionDigests digests(String function);

  /** Returns true if {@link #digests} would take long, because many replicas have changed. */
  default boolean areDigestsStale(String function) {
    return false;
  }

  /** Returns what any caller of {@link #digests} got last, which costs nothing. */
  default FunctionDigests lastDigests(String function) {
    return digests(function);
  }

  /** Returns the result of {@link #lastDigests} if it is known to be up to date, and otherwise null. */
  default @Nullable FunctionDigests digestsIfCurrent(String function) {
    return null;
  }

  /** Returns a counter that grows by about the number of the function's replicas that change between two calls of {@link #digests}. */
  default long changes(String function) {
    return 0;
  }

  /** Returns the latest state of a replica in memory, without marking it as shared. */
  default @Nullable Published peek(CrdtKey key) {
    Copy copy = of(key);
    return copy == null ? null : copy.latest();
  }

  /** Returns true if the local replica is only a tombstone. */
  @Override
  default boolean isTombstone(CrdtKey key) {
    Copy copy = of(key);
    return copy != null && !copy.latest().isLive();
  }

  /** Returns the whole state to send, or null if this node has no replica. */
  @Override
  default Outbox.@Nullable Snapshot snapshot(CrdtKey key) {
    Copy copy = of(key);
    return copy == null ? null : copy.snapshot();
  }

  /** Returns the number of a function's replicas, including tombstones and evicted ones. */
  default long count(String function) {
    return here(function);
  }

  /** Returns every replica that a function has throughout the iteration. Each is read when its turn comes, which may need the disk. */
  Iterator<Copy> scan(String function);

  static Copies in(CrdtTable table) {
    return new TableCopies(table);
  }

  /** Returns the replicas that an uplink's grant includes. The caller must {@link #close} them. */
  static Copies onUplink(CrdtTable table, SiteLink link) {
    return new UplinkCopies(table, link);
  }

  /** Returns false if the peer may not receive states of the object from this node. It may still be compared. */
  default boolean maySend(ObjectKey object) {
    return true;
  }

  /** Frees what this view holds. */
  default void close() {}

  /** Returns true if this view hides covered content, so that the peer cannot have all of it. It may also do so if it cannot tell. */
  default boolean hides(Covered covered) {
    return false;
  }
}
