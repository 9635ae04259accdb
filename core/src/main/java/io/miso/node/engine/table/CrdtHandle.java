package io.miso.node.engine.table;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.PagedState;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.ReplicaRecord;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.ExpandedReplica.Extras;
import io.miso.node.engine.tombstone.TombstoneRule;
import io.miso.node.engine.watch.Marks;
import io.miso.node.engine.watch.Watchable;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A replica as other threads see it: its latest state, and the latest state on disk. States are immutable, so every reader has a consistent snapshot.
 *
 * <p><b>Forms.</b> A node may hold millions of replicas, so a small one at rest is this handle and one {@link ReplicaRecord}. A write brings a new record.
 * Until that is saved and sent, an {@link ExpandedReplica} refers to it and to the previous one. The thread that ends the last use of that object discards it; no
 * record is rebuilt, because commits and checkpoints change only primitive fields.
 *
 * <p><b>Threads.</b> Only the replica's event loop publishes. Readers take no lock. Every change of the form holds this handle's monitor.
 *
 * <p><b>Invariant.</b> A commit has a prefix of each loop's history. A change never goes into a commit that was closed before the change began, even if that commit
 * has not read the replica yet.
 */
public class CrdtHandle extends CheckpointState implements Watchable, TombstoneRule.Copy {

  /** The object of a replica. Thread-safe. */
  public interface Owner {
    ObjectKey key();

    Durability durability();
  }

  record Detached(ObjectKey key, Durability durability) implements Owner {}

  /** A heavier state is indexed by a worker before its first read. */
  public static final long MAX_INDEXED_BY_READER = 64 * 1024;

  private final Owner owner;

  /** A record {@linkplain ReplicaRecord#atRest at rest}, or an {@link ExpandedReplica}. */
  private volatile Object form;

  private volatile boolean shared;
  private volatile long number;

  /** @param saved the state on disk, or {@link Published#empty} */
  public CrdtHandle(CrdtKey key, Durability durability, Published saved) {
    this(new Detached(key.object(), durability), key, ObjectReplicas.hash(key), saved);
  }

  protected CrdtHandle(Owner owner, CrdtKey key, int hash, Published saved) {
    super(hash);
    this.owner = owner;
    this.form = new ExpandedReplica(key, saved);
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
        : ReplicaRecord.key(ReplicaRecord.bytesOf(now), owner.key());
  }

  /** Like {@link #key()}, for a caller that knows the name. */
  public final CrdtKey key(String name) {
    assert hasName(name) : key() + " is not named " + name;
    return form instanceof ExpandedReplica expanded
        ? expanded.key
        : new CrdtKey(owner.key(), name, type());
  }

  /** Returns the type of the {@link #key} without decoding the name. */
  public final CrdtType type() {
    Object now = form;
    return now instanceof ExpandedReplica expanded
        ? expanded.key.type()
        : ReplicaRecord.type(ReplicaRecord.bytesOf(now));
  }

  final int nameLength() {
    Object now = form;
    return now instanceof ExpandedReplica expanded
        ? expanded.key.name().length()
        : ReplicaRecord.nameLength(ReplicaRecord.bytesOf(now));
  }

  @Override
  final boolean hasName(String name) {
    Object now = form;
    return now instanceof ExpandedReplica expanded
        ? expanded.key.name().equals(name)
        : ReplicaRecord.hasName(ReplicaRecord.bytesOf(now), name);
  }

  public final boolean isRecord() {
    return !(form instanceof ExpandedReplica);
  }

  /** Replaces the latest version by another representation of it. Only the event loop calls this. */
  protected final synchronized void represent(Published same) {
    assert same.version() == published().version() : key() + " changes without a commit";
    expanded().replace(same);
    collapse();
  }

  /** Keeps only the record, if the replica needs nothing else. */
  @GuardedBy("this")
  private void collapse() {
    if (form instanceof ExpandedReplica expanded
        && expanded.published instanceof ReplicaRecord record
        && expanded.isSettled()) {
      form = record.atRest();
    }
  }

  @GuardedBy("this")
  private ExpandedReplica expanded() {
    return expanded(key());
  }

  @GuardedBy("this")
  private ExpandedReplica expanded(CrdtKey key) {
    if (isRecord()) {
      form = new ExpandedReplica(key, ReplicaRecord.from(form));
    }
    return (ExpandedReplica) form;
  }

  /** Returns what the event loop has attached. A replica with an attachment stays expanded. */
  protected final @Nullable Object attachment() {
    return form instanceof ExpandedReplica expanded ? expanded.attachment : null;
  }

  protected final synchronized void attach(@Nullable Object attachment) {
    expanded().attachment = attachment;
    collapse();
  }

  /** Returns the latest state, which a crash may undo. Two calls on a record may return different instances. */
  public final Published published() {
    Object now = form;
    return now instanceof ExpandedReplica expanded ? expanded.published : ReplicaRecord.from(now);
  }

  @Override
  public final Published durable() {
    Object now = form;
    return now instanceof ExpandedReplica expanded ? expanded.durable : ReplicaRecord.from(now);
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
    return durability().isStrict() && durability().refusal().isEmpty() ? durable() : published();
  }

  @Override
  public final Crdt<?> visible() {
    return visibleVersion().shown();
  }

  public final boolean hasContent() {
    Object now = form;
    return now instanceof ExpandedReplica expanded
        ? expanded.published.isLive()
        : ReplicaRecord.isLive(ReplicaRecord.bytesOf(now));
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
    Published latest = readableVersion();
    return Optional.ofNullable(latest == null ? null : readableState(latest, clock));
  }

  /** Answers a question about the {@link #readable} state. Returns null if there is none. */
  public final @Nullable OperationResult answer(Question question, NodeClock clock) {
    Published latest = readableVersion();
    if (latest instanceof ReplicaRecord record
        && question.path().isEmpty()
        && question.what() instanceof Question.Whole) {
      Value value = record.registerValue(clock);
      if (value != null) {
        return new OperationResult.Values(List.of(value));
      }
    }
    Crdt<?> state = latest == null ? null : readableState(latest, clock);
    return state == null ? null : OperationResult.of(state.type(), state, question);
  }

  private @Nullable Published readableVersion() {
    boolean isCurrent = isOfCurrentEra();
    Published latest = published();
    boolean safe = !durability().isStrict() || latest.version() == durable().version();
    return isCurrent && latest.restored() && safe && isServed() ? latest : null;
  }

  @SuppressWarnings("ReferenceEquality") // the shared instance
  private boolean isServed() {
    Extras extras = extras();
    return extras == ExpandedReplica.NO_EXTRAS || (extras.damage == Damage.NONE && ownsName());
  }

  private static @Nullable Crdt<?> readableState(Published version, NodeClock clock) {
    Crdt<?> state;
    try {
      state = version.expires() ? version.at(clock.millis()) : version.state();
    } catch (DamagedReplicaException lostPage) {
      return null; // The event loop refuses the read.
    }
    return PagedState.needsIndex(state) && version.weight() > MAX_INDEXED_BY_READER ? null : state;
  }

  public final Damage damage() {
    return extras().damage;
  }

  /** Only the event loop calls this. */
  public final synchronized void setDamage(Damage damage) {
    ownExtras().damage = damage;
    collapse();
  }

  /**
   * Returns this replica.
   *
   * @throws DamagedReplicaException if it has lost dots
   */
  final CrdtHandle unlessLost() {
    if (damage() == Damage.LOST) {
      throw new DamagedReplicaException(objectKey(), key().name(), null);
    }
    return this;
  }

  /**
   * Sets the latest state, and notifies storage and watches.
   *
   * @param delta the change; null if the content is unchanged, or if the new state is not a join of the old one
   */
  public final void publish(Published latest, @Nullable Crdt<?> delta) {
    publish(key(), latest, delta);
  }

  /** Like the method above, for a caller that has decoded the {@link #key}. */
  public void publish(CrdtKey key, Published latest, @Nullable Crdt<?> delta) {

    if (!store(key, latest, delta) || !durability().isStrict()) {
      notifyWatches();
    }
  }

  /** Returns true if the version waits for a commit. */
  private synchronized boolean store(CrdtKey key, Published latest, @Nullable Crdt<?> delta) {
    ExpandedReplica replica = expanded(key);
    Published previous = replica.published;
    QueuedChange queued = replica.queued;
    assert latest.version() >= previous.version() : key + " returns to an earlier version";
    // A replica that was only read has nothing to write, and can be evicted even if commits fail.
    if (!durability().keeps()
        || (delta == null && queued == null && hasSameContent(latest, previous))) {
      replica.replace(latest);
      collapse();
      return false;
    }
    replica.published = latest;
    if (delta != null && delta.weight() > QueuedChange.MAX_SMALL_WEIGHT) {
      durability().addUnsavedBytes(addedBytes(previous, latest, delta.weight()));
    }
    if (queued != null && queued.isOpen()) {
      // If the commit closes meanwhile, it still gets this change, because it needs the monitor.
      queued.add(delta, previous.version(), latest);
    } else {
      QueuedChange change = new QueuedChange(this, key, delta, previous, latest);
      replica.queued = change;
      durability().changed(change);
    }
    return true;
  }

  private static boolean hasSameContent(Published one, Published other) {
    return one.version() == other.version() && one.isLive() == other.isLive();
  }

  /** A delta that replaces most of a queued state takes that state's place in the commit. */
  @GuardedBy("this")
  private long addedBytes(Published before, Published after, long deltaWeight) {
    return isQueued() && 2 * deltaWeight >= after.weight()
        ? Math.max(0, after.weight() - before.weight())
        : deltaWeight;
  }

  /** Returns true if the next commit will include this replica. */
  @GuardedBy("this")
  private boolean isQueued() {
    QueuedChange queued = expanded().queued;
    return queued != null && queued.isOpen();
  }

  /** Makes the last version of a change the durable one, because its commit is on disk. */
  public final void saved(QueuedChange change) {
    setDurable(change);
    if (durability().isStrict()) {
      notifyWatches();
    }
  }

  private synchronized void setDurable(QueuedChange change) {
    ExpandedReplica replica = expanded(change.key());
    assert change.latest().version() >= replica.durable.version()
        : "a commit undoes a saved change of " + key();
    if (change.isNewVersion()) {
      outdateCheckpoint();
    }
    if (change.equals(replica.queued)) {
      replica.durable = replica.published;
      replica.queued = null;
      collapse();
    } else {
      replica.durable = change.latest();
    }
  }

  /** Returns true if peers can see the latest state and its fetch status. */
  public final boolean isSaved() {
    if (!(form instanceof ExpandedReplica expanded)) {
      return true;
    }
    Published latest = expanded.published;
    Published saved = expanded.durable;
    return latest.version() == saved.version() && latest.restored() == saved.restored();
  }

  @SuppressWarnings("ReferenceEquality") // a commit makes the published instance the durable one
  private boolean isDurable() {
    return !(form instanceof ExpandedReplica expanded) || expanded.published == expanded.durable;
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
        && !latest.isPaged()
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

  final synchronized void setNamesakes(List<CrdtHandle> all) {
    ownExtras().hadNamesakes = true;
    ownExtras().namesakes = all.size() > 1 ? all : List.of();
  }

  /**
   * Returns false if the name belongs to another type. Two types have content only if they were
   * created concurrently; the lower type number then owns the name on every node.
   */
  public final boolean ownsName() {
    List<CrdtHandle> all = extras().namesakes;
    for (int i = 0; i < all.size(); i++) {
      CrdtHandle each = all.get(i);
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

  public final synchronized void setSessions(@Nullable SessionRecords records) {
    ownExtras().sessions = records;
    collapse();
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
  public final synchronized boolean endsWithholding() {
    if (!extras().withheld) {
      return false;
    }
    ownExtras().withheld = false;
    collapse();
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
        : latest.weight() <= type().empty().weight() && latest.replica() == null;
    return latest.isTombstone()
        && mayBeEmpty
        // The purge of a log counts its entries, and so comes first.
        && (type() != CrdtType.LOG || !latest.state().isLive())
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
  public final synchronized void unwatched() {
    collapse();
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

  @GuardedBy("this")
  @SuppressWarnings("ReferenceEquality") // the shared instance
  private Extras ownExtras() {
    ExpandedReplica replica = expanded();
    if (replica.extras == ExpandedReplica.NO_EXTRAS) {
      replica.extras = new Extras();
    }
    return replica.extras;
  }
}
