package io.miso.node.engine.table;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.ExpandedReplica.Extras;
import io.miso.node.engine.tombstone.TombstoneRule;
import io.miso.node.engine.types.SortedIndexes;
import io.miso.node.engine.watch.Marks;
import io.miso.node.engine.watch.Watchable;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A replica as other threads see it: its latest state, and the latest state on disk. States are immutable, so every reader has a consistent snapshot. Only the
 * replica's event loop publishes.
 *
 * <p>A node may hold millions of these. A small replica that is not changing is therefore one {@link ReplicaRecord}, which readers decode, and the handle only gives it
 * an identity. Any thread expands the record before it changes a field. Only the event loop compacts it again, and not while storage has work on it.
 */
public class CrdtHandle implements Watchable, TombstoneRule.Copy {

  /** The object of a replica. Thread-safe. */
  public interface Owner {
    ObjectKey key();

    Durability durability();

    RecordViews views();

    /** Reports that a replica is expanded, and may be ready to be {@linkplain CrdtHandle#compact compacted} soon. */
    default void expanded(CrdtHandle replica) {}
  }

  private record Detached(ObjectKey key, Durability durability, RecordViews views)
      implements Owner {}

  private final Owner owner;
  private final int hash;

  /** A {@link ReplicaRecord} or an {@link ExpandedReplica}. It changes under this handle's monitor. */
  private volatile Object form;

  private volatile boolean shared;
  private int dirtyIndex;

  /** @param saved the state on disk, or {@link Published#empty} */
  public CrdtHandle(CrdtKey key, Durability durability, Published saved) {
    this(new Detached(key.object(), durability, new RecordViews()), key, saved);
  }

  protected CrdtHandle(Owner owner, CrdtKey key, Published saved) {
    this.owner = owner;
    this.hash = NameTable.hash(key.object(), key.name());
    this.form =
        new ExpandedReplica(key, owner.durability().keeps() ? new Unsaved(saved) : null, saved);
  }

  public final ObjectKey objectKey() {
    return owner.key();
  }

  protected final Owner owner() {
    return owner;
  }

  @Override
  public final CrdtKey key() {
    Object now = form;
    return now instanceof ExpandedReplica expanded
        ? expanded.key
        : ReplicaRecord.key((byte[]) now, owner.key());
  }

  /** Returns the type of the {@link #key} without decoding the name. */
  public final CrdtType type() {
    Object now = form;
    return now instanceof ExpandedReplica expanded
        ? expanded.key.type()
        : ReplicaRecord.type((byte[]) now);
  }

  final boolean hasName(String name) {
    Object now = form;
    return now instanceof ExpandedReplica expanded
        ? expanded.key.name().equals(name)
        : ReplicaRecord.hasName((byte[]) now, name);
  }

  public final boolean isRecord() {
    return form instanceof byte[];
  }

  /**
   * Turns the replica into a record if it fits into one. Only its event loop calls this.
   *
   * @param buffer is overwritten
   * @return false if storage has work on the replica, so that a later call may succeed
   */
  public final synchronized boolean compact(RecordBuffer buffer) {
    if (form instanceof ExpandedReplica expanded
        && expanded.attachment == null
        && expanded.fitsRecord()) {
      if (expanded.isWithStorage()) {
        return false;
      }
      assert isSaved() : expanded.key + " has changes that no commit will save";
      form = ReplicaRecord.of(expanded, buffer);
    }
    return true;
  }

  /** A thread other than the event loop must hold the monitor while it uses the result, unless storage has work on the replica. */
  private ExpandedReplica expanded() {
    return form instanceof ExpandedReplica expanded ? expanded : expand();
  }

  private synchronized ExpandedReplica expand() {
    if (form instanceof byte[] record) {
      form = ReplicaRecord.expand(
          record, owner.views().of(record), owner.key(), durability().keeps());
      owner.expanded(this);
    }
    return (ExpandedReplica) form;
  }

  /** Returns what the event loop has attached. A replica with an attachment stays expanded. */
  protected final @Nullable Object attachment() {
    return form instanceof ExpandedReplica expanded ? expanded.attachment : null;
  }

  protected final void attach(@Nullable Object attachment) {
    expanded().attachment = attachment;
  }

  /** Depends only on the object and the name, so that a simulation visits a set of replicas in the same order in every run. */
  @Override
  public final int hashCode() {
    return hash;
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return this == other;
  }

  /** Returns the latest state, which a crash may undo. Two calls on a record may return different instances. */
  public final Published published() {
    Object now = form;
    return now instanceof ExpandedReplica expanded
        ? expanded.published
        : owner.views().of((byte[]) now);
  }

  /** Returns the latest state on disk, the only one that peers may see. */
  public final Published durable() {
    Object now = form;
    return now instanceof ExpandedReplica expanded
        ? expanded.durable()
        : owner.views().of((byte[]) now);
  }

  /** Returns the number of the commit with the last change or the expiry of the {@link #durable} state. */
  public final long number() {
    Object now = form;
    return now instanceof ExpandedReplica expanded
        ? expanded.number
        : ReplicaRecord.number((byte[]) now);
  }

  /** Sets the number of a state, before that becomes the {@link #durable} one. */
  public void setNumber(long next, Published state) {
    expanded().number = next;
  }

  /** Returns the latest version that lists and watches may show. */
  final Published visibleVersion() {
    return durability().isStrict() && durability().refusal().isEmpty() ? durable() : published();
  }

  @Override
  public final Crdt<?> visible() {
    return visibleVersion().shown();
  }

  public final boolean hasContent() {
    return published().isLive();
  }

  public final boolean isTombstone() {
    return published().isTombstone();
  }

  /** Returns true if the replica had its initial fetch since its function last started to run here. */
  public final boolean isFetched() {
    // The era first: a replica enters a new era only after its state was marked as not fetched.
    return isOfCurrentEra() && published().restored();
  }

  /** Returns false if {@link Published#restored} refers to an earlier {@link CrdtTable#era}, and is void. */
  public boolean isOfCurrentEra() {
    return true;
  }

  /** Returns the state if a read needs neither the event loop, nor peers, nor a commit. */
  public final Optional<Crdt<?>> readable(NodeClock clock) {
    boolean isCurrent = isOfCurrentEra();
    Published latest = published();
    boolean safe = !durability().isStrict() || latest.version() == durable().version();
    return isCurrent && latest.restored() && safe && ownsName()
        ? Optional.<Crdt<?>>of(latest.expires() ? latest.at(clock.millis()) : latest.state())
            .filter(state -> !SortedIndexes.isMissing(state))
        : Optional.empty();
  }

  /**
   * Sets the latest state, and notifies storage and watches.
   *
   * @param delta the change; null if the content is unchanged, or if the new state is not a join of the old one
   */
  public void publish(Published latest, @Nullable Crdt<?> delta) {
    if (isWatched() && SortedIndexes.appliesTo(type())) {
      SortedIndexes.build(latest.shown());
    }
    ExpandedReplica replica = expanded();
    Unsaved unsaved = replica.unsaved;
    Published previous = replica.published;
    long before = previous.version();
    assert latest.version() >= before : replica.key + " returns to an earlier version";
    replica.published = latest;
    if (unsaved == null) {
      notifyWatches();
      return;
    }
    if (delta == null && unsaved.isSettled() && hasSameContent(latest, replica.durable())) {
      // There is nothing to write. A replica that was only read can thus be evicted even if commits
      // fail.
      replica.durable = latest;
      notifyWatches();
      return;
    }
    if (delta != null && delta.weight() > Unsaved.MAX_SMALL_WEIGHT) {
      durability().addUnsavedBytes(addedBytes(previous, latest, delta.weight()));
    }
    unsaved.add(this, delta, before, latest);
    if (!durability().isStrict()) {
      notifyWatches();
    }
  }

  private static boolean hasSameContent(Published one, Published other) {
    return one.version() == other.version() && one.isLive() == other.isLive();
  }

  /** A delta that replaces most of a queued state takes that state's place in the commit. */
  private long addedBytes(Published before, Published after, long deltaWeight) {
    return isQueued() && 2 * deltaWeight >= after.weight()
        ? Math.max(0, after.weight() - before.weight())
        : deltaWeight;
  }

  final Unsaved unsaved() {
    return requireNonNull(expanded().unsaved);
  }

  /** Returns true if the next commit will include this replica. */
  public final boolean isQueued() {
    return form instanceof ExpandedReplica expanded
        && expanded.unsaved != null
        && expanded.unsaved.isQueued();
  }

  /** Returns a copy if the replica is a record. The caller may change the result only while the replica's commit is running, or after {@link #pinCheckpointState}. */
  public final CheckpointState checkpointState() {
    Object now = form;
    return now instanceof byte[] record
        ? ReplicaRecord.unsaved(record, owner.views().of(record))
        : requireNonNull(((ExpandedReplica) now).unsaved);
  }

  /** Returns {@link CheckpointState#neededEntry} without copying the state. */
  public final long neededEntry() {
    Object now = form;
    return now instanceof byte[] record
        ? ReplicaRecord.neededEntry(record)
        : requireNonNull(((ExpandedReplica) now).unsaved).neededEntry();
  }

  /** Returns the state for a caller that changes it. The replica stays expanded until {@link #unpinCheckpointState}. */
  public final synchronized CheckpointState pinCheckpointState() {
    expanded().isPinned = true;
    return unsaved();
  }

  public final void unpinCheckpointState() {
    expanded().isPinned = false;
  }

  /** Returns the position in storage's list of the replicas that need journal entries. Only the thread that commits uses it. */
  public final int dirtyIndex() {
    return dirtyIndex;
  }

  public final void setDirtyIndex(int index) {
    dirtyIndex = index;
  }

  public final void saved(Published latest) {
    assert latest.version() >= durable().version() : "a commit undoes a saved change of " + key();
    expanded().durable = latest;
    unsaved().saved(latest);
    if (durability().isStrict()) {
      notifyWatches();
    }
  }

  /** Returns true if peers can see the latest state and its fetch status. */
  public final boolean isSaved() {
    if (!(form instanceof ExpandedReplica expanded)) {
      return true;
    }
    Published latest = expanded.published;
    Published saved = expanded.durable();
    return latest.version() == saved.version() && latest.restored() == saved.restored();
  }

  @SuppressWarnings("ReferenceEquality") // a commit makes the published instance the durable one
  private boolean isDurable() {
    return !(form instanceof ExpandedReplica expanded) || expanded.published == expanded.durable();
  }

  /** Returns true if the disk has everything, and neither a session nor a watch needs the replica in memory. */
  public final boolean mayLeave() {
    return isDurable()
        && !isWatched()
        && !hasUnconfirmedResults()
        && StoredReplicas.isEvictable(type(), published());
  }

  /** Returns true if the state may be replaced by its encoding. Watches compare large states by identity, so theirs may not. */
  public final boolean mayPack() {
    Published latest = published();
    return !latest.isPacked()
        && isDurable()
        && !isWatched()
        && latest.weight() <= StoredReplicas.MAX_BYTES;
  }

  /** Returns the replicas of all types under this name by type number, or nothing if this is the only one. */
  @Override
  public final List<CrdtHandle> namesakes() {
    return extras().namesakes;
  }

  public final boolean hasEverHadNamesakes() {
    return extras().hadNamesakes;
  }

  final void setNamesakes(List<CrdtHandle> all) {
    ownExtras().hadNamesakes = true;
    ownExtras().namesakes = all.size() > 1 ? all : List.of();
  }

  /**
   * Returns false if the name belongs to another type. Two types have content only if they were
   * created concurrently; the lower type number then owns the name on every node.
   */
  public final boolean ownsName() {
    for (CrdtHandle each : extras().namesakes) {
      if (each.hasContent()) {
        return each.type() == type();
      }
    }
    return true;
  }

  /** Returns null if no session has records here. */
  public final @Nullable SessionRecords sessions() {
    return extras().sessions;
  }

  public final void setSessions(@Nullable SessionRecords records) {
    ownExtras().sessions = records;
  }

  public final boolean hasUnconfirmedResults() {
    SessionRecords records = extras().sessions;
    return records != null && records.areAwaited();
  }

  /**
   * Marks the replica as known to peers. Call this before reading a state to send: the loop then
   * either sees the mark and keeps the tombstone, or the state that is read is already deleted.
   */
  public final void share() {
    if (!shared) {
      shared = true;
    }
  }

  /** Returns true if a peer may have part of this replica. */
  public final boolean isShared() {
    return shared || published().joinedVersion() > 0;
  }

  @Override
  public final boolean isOnlyHere() {
    // The order matters; see share().
    return isLeft() && !isShared();
  }

  /** Notes that the tombstone was not sent, because no peer has the CRDT. */
  public final synchronized void withhold() {
    ownExtras().withheld = true;
  }

  /** Returns true, once, after {@link #withhold}. */
  public final boolean endsWithholding() {
    if (!extras().withheld) {
      return false;
    }
    ownExtras().withheld = false;
    owner.expanded(this);
    return true;
  }

  @Override
  public final boolean isLeft() {
    Published latest = published();
    return latest.isTombstone()
        && !latest.isEmptyWithDeadline()
        && durable().version() == latest.version();
  }

  public final long quietAtMs() {
    return published().quietAtMs();
  }

  @Override
  public final long tombstoneNumber() {
    return durable().isTombstone() ? number() : Long.MAX_VALUE;
  }

  @Override
  public final boolean isOver(long nowMs) {
    Published latest = published();
    // Without an id or deadlines, an empty state is the result of a purge.
    boolean mayBeEmpty = latest.expires()
        ? latest.mayNeedPurge(nowMs)
        : latest.replica() == null && latest.weight() <= type().empty().weight();
    return latest.isTombstone()
        && mayBeEmpty
        && latest.state().cleared(nowMs - Deadlines.RETENTION_MS).isEmpty();
  }

  @Override
  public final synchronized Marks marks() {
    Marks marks = extras().marks;
    if (marks == null) {
      marks = new Marks();
      ownExtras().marks = marks;
    }
    return marks;
  }

  @Override
  public final void unwatched() {
    owner.expanded(this);
  }

  final Durability durability() {
    return owner.durability();
  }

  private boolean isWatched() {
    Marks marks = extras().marks;
    return marks != null && !marks.isEmpty();
  }

  private void notifyWatches() {
    Marks marks = extras().marks;
    if (marks != null) {
      marks.set();
    }
  }

  private Extras extras() {
    return form instanceof ExpandedReplica expanded ? expanded.extras : ExpandedReplica.NO_EXTRAS;
  }

  /** A thread other than the event loop must hold the monitor while it changes the result. */
  @SuppressWarnings("ReferenceEquality") // the shared instance
  private synchronized Extras ownExtras() {
    ExpandedReplica replica = expanded();
    if (replica.extras == ExpandedReplica.NO_EXTRAS) {
      replica.extras = new Extras();
    }
    return replica.extras;
  }
}
