package io.miso.node.engine.table;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.tombstone.TombstoneRule;
import io.miso.node.engine.types.SortedIndexes;
import io.miso.node.engine.watch.Marks;
import io.miso.node.engine.watch.Watchable;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A replica as other threads see it: its latest state, and the latest state on disk. States are
 * immutable, so every reader has a consistent snapshot. Only the replica's event loop publishes.
 *
 * <p>A node may hold millions of these, so the fields that few replicas need are in {@link Extras}.
 */
public class CrdtHandle implements Watchable, TombstoneRule.Copy {

  private static final class Extras {
    /** The replicas of all types under the name, by type number; empty if there is only one. */
    private volatile List<CrdtHandle> namesakes = List.of();

    private volatile @Nullable SessionRecords sessions;
    private volatile @Nullable Marks marks;
    private volatile boolean hadNamesakes;
    private volatile boolean withheld;
  }

  /** Shared by the replicas without extras, and never changed. */
  private static final Extras NO_EXTRAS = new Extras();

  private final CrdtKey key;
  private final int hash;

  /** Null if the node has no storage. */
  private final @Nullable Unsaved unsaved;

  private volatile Published published;

  /** Null if the node has no storage. */
  private volatile @Nullable Published durable;

  private volatile boolean shared;

  private volatile long number;

  private volatile Extras extras = NO_EXTRAS;

  /** @param saved the state on disk, or {@link Published#empty} */
  public CrdtHandle(CrdtKey key, Durability durability, Published saved) {
    this.key = key;
    this.hash = NameTable.hash(key.object(), key.name());
    this.unsaved = durability.keeps() ? new Unsaved(durability, saved) : null;
    this.published = saved;
    this.durable = durability.keeps() ? saved : null;
  }

  @Override
  public final CrdtKey key() {
    return key;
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

  /** Returns the latest state, which a crash may undo. */
  public final Published published() {
    return published;
  }

  /** Returns the latest state on disk, the only one that peers may see. */
  public final Published durable() {
    Published saved = durable;
    return saved == null ? published : saved;
  }

  /** Returns the number of the commit with the last change or the expiry of the {@link #durable} state. */
  public final long number() {
    return number;
  }

  /** Sets the number of a state, before that becomes the {@link #durable} one. */
  public void setNumber(long next, Published state) {
    number = next;
  }

  /** Returns the latest version that lists and watches may show. */
  final Published visibleVersion() {
    return durability().isStrict() && durability().refusal().isEmpty() ? durable() : published;
  }

  @Override
  public final Crdt<?> visible() {
    return visibleVersion().shown();
  }

  public final boolean hasContent() {
    return published.isLive();
  }

  public final boolean isTombstone() {
    return published.isTombstone();
  }

  /** Returns true if the replica had its initial fetch since its function last started to run here. */
  public final boolean isFetched() {
    // The era first: a replica enters a new era only after its state was marked as not fetched.
    return isOfCurrentEra() && published.restored();
  }

  /** Returns false if {@link Published#restored} refers to an earlier {@link CrdtTable#era}, and is void. */
  public boolean isOfCurrentEra() {
    return true;
  }

  /** Returns the state if a read needs neither the event loop, nor peers, nor a commit. */
  public final Optional<Crdt<?>> readable(NodeClock clock) {
    boolean isCurrent = isOfCurrentEra();
    Published latest = published;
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
    if (isWatched() && SortedIndexes.appliesTo(key().type())) {
      SortedIndexes.build(latest.shown());
    }
    Published previous = published;
    long before = previous.version();
    assert latest.version() >= before : key + " returns to an earlier version";
    published = latest;
    if (unsaved == null) {
      notifyWatches();
      return;
    }
    if (delta == null
        && latest.version() == before
        && latest.isLive() == previous.isLive()
        && unsaved.isUnchanged()) {
      // There is nothing to write. A replica that was only read can thus be evicted even if commits
      // fail.
      durable = latest;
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

  /** A delta that replaces most of a queued state takes that state's place in the commit. */
  private long addedBytes(Published before, Published after, long deltaWeight) {
    return isQueued() && 2 * deltaWeight >= after.weight()
        ? Math.max(0, after.weight() - before.weight())
        : deltaWeight;
  }

  final Unsaved unsaved() {
    return requireNonNull(unsaved);
  }

  /** Returns true if the next commit will include this replica. */
  public final boolean isQueued() {
    return unsaved != null && unsaved.isQueued();
  }

  public final CheckpointState checkpointState() {
    return unsaved();
  }

  public final void saved(Published latest) {
    assert latest.version() >= durable().version() : "a commit undoes a saved change of " + key;
    unsaved().savedVersion = latest.version();
    durable = latest;
    if (durability().isStrict()) {
      notifyWatches();
    }
  }

  /** Returns true if peers can see the latest state and its fetch status. */
  public final boolean isSaved() {
    Published latest = published;
    Published saved = durable();
    return latest.version() == saved.version() && latest.restored() == saved.restored();
  }

  /** Returns true if the disk has everything, and neither a session nor a watch needs the replica in memory. */
  public final boolean mayLeave() {
    Published latest = published;
    return latest == durable
        && !isWatched()
        && !hasUnconfirmedResults()
        && StoredReplicas.isEvictable(key.type(), latest);
  }

  /** Returns true if the state may be replaced by its encoding. Watches compare large states by identity, so theirs may not. */
  public final boolean mayPack() {
    Published latest = published;
    return !latest.isPacked()
        && latest == durable()
        && !isWatched()
        && latest.weight() <= StoredReplicas.MAX_BYTES;
  }

  /** Returns the replicas of all types under this name by type number, or nothing if this is the only one. */
  @Override
  public final List<CrdtHandle> namesakes() {
    return extras.namesakes;
  }

  public final boolean hasEverHadNamesakes() {
    return extras.hadNamesakes;
  }

  final void setNamesakes(List<CrdtHandle> all) {
    extras().hadNamesakes = true;
    extras().namesakes = all.size() > 1 ? all : List.of();
  }

  /**
   * Returns false if the name belongs to another type. Two types have content only if they were
   * created concurrently; the lower type number then owns the name on every node.
   */
  public final boolean ownsName() {
    for (CrdtHandle each : extras.namesakes) {
      if (each.hasContent()) {
        return each.key.type() == key.type();
      }
    }
    return true;
  }

  /** Returns null if no session has records here. */
  public final @Nullable SessionRecords sessions() {
    return extras.sessions;
  }

  public final void setSessions(@Nullable SessionRecords records) {
    extras().sessions = records;
  }

  public final boolean hasUnconfirmedResults() {
    SessionRecords records = extras.sessions;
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
    return shared || published.joinedVersion() > 0;
  }

  @Override
  public final boolean isOnlyHere() {
    // The order matters; see share().
    return isLeft() && !isShared();
  }

  /** Notes that the tombstone was not sent, because no peer has the CRDT. */
  public final void withhold() {
    extras().withheld = true;
  }

  /** Returns true, once, after {@link #withhold}. */
  public final boolean endsWithholding() {
    if (!extras.withheld) {
      return false;
    }
    extras.withheld = false;
    return true;
  }

  @Override
  public final boolean isLeft() {
    Published latest = published;
    return latest.isTombstone()
        && !latest.isEmptyWithDeadline()
        && durable().version() == latest.version();
  }

  public final long quietAtMs() {
    return published.quietAtMs();
  }

  @Override
  public final long tombstoneNumber() {
    return durable().isTombstone() ? number : Long.MAX_VALUE;
  }

  @Override
  public final boolean isOver(long nowMs) {
    Published latest = published;
    // Without an id or deadlines, an empty state is the result of a purge.
    boolean mayBeEmpty = latest.expires()
        ? latest.mayNeedPurge(nowMs)
        : latest.replica() == null && latest.weight() <= key.type().empty().weight();
    return latest.isTombstone()
        && mayBeEmpty
        && latest.state().cleared(nowMs - Deadlines.RETENTION_MS).isEmpty();
  }

  @Override
  public final synchronized Marks marks() {
    Marks marks = extras.marks;
    if (marks == null) {
      marks = new Marks();
      extras().marks = marks;
    }
    return marks;
  }

  private Durability durability() {
    return unsaved == null ? Durability.NONE : unsaved.durability;
  }

  private boolean isWatched() {
    Marks marks = extras.marks;
    return marks != null && !marks.isEmpty();
  }

  private void notifyWatches() {
    Marks marks = extras.marks;
    if (marks != null) {
      marks.set();
    }
  }

  private synchronized Extras extras() {
    if (extras == NO_EXTRAS) {
      extras = new Extras();
    }
    return extras;
  }
}
