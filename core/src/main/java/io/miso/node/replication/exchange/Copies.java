package io.miso.node.replication.exchange;

import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.LastNumbers;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.outbox.LogReview;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.site.SiteLink;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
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

  /** Returns true if {@link #asked} would not read the disk, and would return only small states of one name. */
  default boolean isCheapToRead(ObjectKey object, String name) {
    return false;
  }

  /** Returns true if the replica is in memory. No per-peer state is kept for other replicas. */
  @Override
  default boolean isHere(CrdtKey key) {
    Copy copy = of(key);
    return copy != null && copy.latest().version() > 0;
  }

  /** Returns true if the latest states of all requested replicas may be sent to peers. */
  default boolean areSaved(CrdtAddress asked) {
    return true;
  }

  /** Like {@link #areSaved}, for a name, and only for this node's changes. The peer gets those of other nodes from there. */
  default boolean areOwnChangesSaved(CrdtAddress asked) {
    return areSaved(asked);
  }

  /** Returns true if a name has changes of this node that may still be on their way to peers. */
  default boolean isRecent(CrdtAddress asked, long nowMs) {
    return false;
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

  /** Returns the number of a function's replicas, including tombstones and evicted ones, and those that the peer may not receive. */
  long count(String function);

  LastNumbers lastNumbers(String function);

  /** Returns false if the peer has the replica's latest state, given that it has every change up to a number. */
  boolean mayHaveChanged(CrdtKey key, long number);

  /** Returns a cursor over the replicas of a function that the peer may receive. */
  ChangeCursor changes(String function, ChangeCursor.Selection selection, long nowMs);

  /** Returns a cursor over the replicas of an object that have changed after a number, and that the peer may receive. */
  ChangeCursor changes(ObjectKey object, long above, long nowMs);

  /** Like the method above, for the evicted replicas. Returns nothing if none qualifies, or if the peer may not receive the object. */
  Optional<ChangeCursor> evictedChanges(ObjectKey object, long above, long nowMs);

  /** Returns true if a function may have replicas that the peer's release cannot decode. */
  default boolean withholdsTypes(String function) {
    return false;
  }

  /** Like {@link #withholdsTypes(String)}, for the scope of a sync. */
  default boolean withholdsTypes(Covered covered) {
    return false;
  }

  /**
   * Returns the replicas for a peer.
   *
   * @param peer supplies its latest identity, which an upgrade changes
   */
  static Copies forPeer(CrdtTable table, Supplier<PeerIdentity> peer) {
    SiteLink link = peer.get().uplink();
    BooleanSupplier knowsDocuments = () -> peer.get().knowsDocuments();
    return link == null
        ? new TableCopies(table, knowsDocuments)
        : new UplinkCopies(table, knowsDocuments, link);
  }

  static Copies in(CrdtTable table) {
    return new TableCopies(table, () -> true);
  }

  /** Returns the replicas that an uplink's grant includes.  */
  static Copies onUplink(CrdtTable table, SiteLink link) {
    return new UplinkCopies(table, () -> true, link);
  }

  /**
   * Returns false if the peer may not receive states under a name from this node. They may still be compared.
   *
   * @param name empty for any part of the object
   */
  default boolean maySend(ObjectKey object, String name) {
    return true;
  }

  default boolean maySend(CrdtKey key) {
    return true;
  }

  /** Returns true if both nodes may hold a name, even if this one may not send it. */
  default boolean isShared(ObjectKey object, String name) {
    return maySend(object, name);
  }
}
