package io.miso.node.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.miso.crdt.Crdt;
import io.miso.crdt.PagedState;
import io.miso.grpc.replication.v1.FeedItem;
import io.miso.grpc.replication.v1.StoredTriggers;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.grpc.storage.v1.StoredHistory;
import io.miso.grpc.storage.v1.StoredPositions;
import io.miso.node.codec.record.Encodable;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.LostPages;
import io.miso.node.engine.table.OrderedCopies;
import io.miso.node.engine.table.QueuedChange;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.storage.checkpoint.CheckpointBatch;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.checkpoint.DirtyReplicas;
import io.miso.node.storage.journal.Journal;
import io.miso.node.storage.journal.JournalEntry;
import io.miso.node.storage.space.FunctionSizes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The storage of one life: the replicas of a node. Releases up to 0.4 began another life with each node id. The methods of {@link
 * Durability} are thread-safe; the others belong to the thread that commits.
 */
final class LifeStorage implements Durability {
  /** Reported by {@link #unsaved} to delay writes while the journal is too long. */
  private static final int BACKPRESSURE = Integer.MAX_VALUE / 2;

  /** A commit with this many replicas starts early, so that their previous versions are released before the garbage collector copies them. */
  private static final int FULL_COMMIT = 1_000;

  /** A small part of a millisecond's timestamps. Its further writes then skip the clock's lock. */
  private static final int RESERVED_STAMPS = 1_024;

  /** Followers get a heavier state that was purged as its difference. */
  private static final long MAX_SHIPPED_STATE = 1 << 20;

  /** The replicas that change or leave in one commit. */
  private static final class Queued implements QueuedChange.Commit {
    private final List<QueuedChange> changed = new ArrayList<>();
    private final List<CrdtHandle> dropped = new ArrayList<>();
    private final List<CrdtKey> discarded = new ArrayList<>();
    private final List<CrdtHandle> lost = new ArrayList<>(0);
    private volatile boolean isClosed;

    @Override
    public boolean isOpen() {
      return !isClosed;
    }
  }

  final long number;
  final NodeId node;
  final Births births;
  final Checkpoints checkpoints;
  final CheckpointIndex index;
  final Checkpointer checkpointer;
  final OrderedCommits ordered;
  final PageRepairs repairs;
  final ReplayedReplicas replayed;
  final IndexStore documentIndexes;

  private final Storage storage;
  private final Journal journal;
  private final DirtyReplicas dirty = new DirtyReplicas();

  private final long lastStamp;
  private final AtomicLong stamp;

  private final Object queueLock = new Object();

  @GuardedBy("queueLock")
  private Queued queued = new Queued();

  private final AtomicInteger queuedChanges = new AtomicInteger();
  private volatile int takenChanges;
  private final AtomicLong queuedBytes = new AtomicLong();
  private volatile long takenBytes;
  private volatile boolean ended;
  private volatile long lastNumber;
  private volatile Supplier<StoredPositions> positions;

  private Queued taken = new Queued();

  LifeStorage(
      Storage storage,
      long number,
      Checkpoints checkpoints,
      NodeId node,
      long lastBirth,
      long lastStamp,
      long lastNumber,
      StoredPositions positions) {
    this.lastNumber = lastNumber;
    this.positions = () -> positions;
    this.storage = storage;
    this.journal = storage.journal();
    this.number = number;
    this.node = node;
    this.births = new Births(node, lastBirth);
    this.lastStamp = lastStamp;
    this.stamp = new AtomicLong(lastStamp);
    this.checkpoints = checkpoints;
    this.repairs = new PageRepairs(storage, this);
    this.replayed = new ReplayedReplicas(storage, this);
    this.index = new CheckpointIndex(storage, this, checkpoints);
    this.documentIndexes = new IndexStore(storage, checkpoints.keys);
    this.checkpointer = new Checkpointer(this, dirty, journal);
    checkpoints.pages.onDamage(storage::checkpointSoon);
    this.ordered = new OrderedCommits(storage.incarnation(), storage::commitSoon);
  }

  @Override
  public OrderedCopies orderedCopies() {
    return ordered.copies;
  }

  @Override
  public List<FeedItem> commitsAfter(String function, long sequence) {
    return storage.read(() -> CommitLog.read(storage.store(), function, sequence));
  }

  @Override
  public boolean keeps() {
    return true;
  }

  @Override
  public boolean isStrict() {
    return storage.isStrict();
  }

  @Override
  public StoredReplicas stored() {
    return index;
  }

  @Override
  public void changed(QueuedChange change) {
    boolean isFull;
    synchronized (queueLock) {
      change.assignTo(queued);
      queued.changed.add(change);
      queuedChanges.lazySet(queued.changed.size());
      isFull = queued.changed.size() == FULL_COMMIT;
    }
    if (isFull) {
      storage.commitNow(false);
    } else {
      storage.commitSoon();
    }
  }

  @Override
  public int unsaved() {
    return journal.isOverdue() ? BACKPRESSURE : queuedChanges.get() + takenChanges;
  }

  @Override
  public void addUnsavedBytes(long bytes) {
    queuedBytes.addAndGet(bytes);
    // The replica's commit may just have begun. The next one must then reset the count.
    storage.commitSoon();
  }

  @Override
  public long unsavedBytes() {
    return queuedBytes.get() + takenBytes;
  }

  @Override
  public boolean hasTooManyUnsavedPages() {
    return checkpointer.unsavedPages.areOverdue();
  }

  @Override
  public void dropped(CrdtHandle handle) {
    synchronized (queueLock) {
      queued.dropped.add(handle);
    }
    storage.commitSoon();
  }

  /** See {@link LostPages#markLost}. Thread-safe. */
  void markLost(CrdtHandle replica) {
    synchronized (queueLock) {
      queued.lost.add(replica);
    }
    storage.commitSoon();
  }

  /** See {@link StoredReplicas#discard}. Thread-safe. */
  void discard(CrdtKey key) {
    synchronized (queueLock) {
      queued.discarded.add(key);
    }
    storage.commitSoon();
  }

  @Override
  public void whenSaved(Runnable action) {
    storage.whenSaved(action);
  }

  @Override
  public void commitEvery(Duration interval) {
    storage.commitEvery(interval);
  }

  @Override
  public void whenSafe(Consumer<Boolean> action) {
    storage.whenSafe(action);
  }

  @Override
  public void whenSafeShortly(Consumer<Boolean> action) {
    storage.whenSafeShortly(action);
  }

  @Override
  public void expectBurst() {
    storage.expectBurst();
  }

  @Override
  public void whenSafeToAnswer(Consumer<Boolean> action) {
    storage.whenSafeToAnswer(action);
  }

  @Override
  public void atOnce(Runnable decision) {
    storage.atOnce(decision);
  }

  @Override
  public Optional<Refused> refusal() {
    return storage.refusal();
  }

  @Override
  public boolean isIncomplete() {
    return storage.isIncomplete();
  }

  @Override
  public void setComplete() {
    storage.setComplete();
  }

  @Override
  public long lastNumber() {
    return lastNumber;
  }

  @Override
  public StoredPositions positions() {
    return positions.get();
  }

  @Override
  public void storePositions(Supplier<StoredPositions> source) {
    positions = source;
    storage.knowsMore();
  }

  @Override
  public StoredHistory history() {
    return storage.records().history();
  }

  @Override
  public void storeHistory(Supplier<StoredHistory> source) {
    storage.records().setHistory(source);
    storage.knowsMore();
  }

  @Override
  public StoredVoter voter() {
    return storage.records().voter();
  }

  @Override
  public void storeVoter(StoredVoter state) {
    storage.records().setVoter(state);
    storage.knowsMore();
  }

  @Override
  public StoredTriggers triggers() {
    return storage.records().triggers();
  }

  @Override
  public void storeTriggers(StoredTriggers state) {
    storage.records().setTriggers(state);
    storage.knowsMore();
  }

  @Override
  public long lastStamp() {
    return lastStamp;
  }

  /** The bound needs no write of its own, because it is committed with the state that has the timestamp. */
  @Override
  public long reserve(long next) {
    long bound = next + RESERVED_STAMPS;
    stamp.set(bound);
    return bound;
  }

  /** Returns an upper bound of the issued timestamps. */
  long stamp() {
    return stamp.get();
  }

  /** Has the next commit delete this life. Thread-safe. */
  void end() {
    ended = true;
    storage.commitSoon();
  }

  boolean hasEnded() {
    return ended;
  }

  boolean hasQueued() {
    synchronized (queueLock) {
      return !queued.changed.isEmpty()
          || !queued.dropped.isEmpty()
          || !queued.discarded.isEmpty()
          || !queued.lost.isEmpty();
    }
  }

  int dirtyReplicas() {
    return dirty.size();
  }

  /** Returns false while replicas of the start need the journal, and are not counted as dirty yet. */
  boolean knowsDirtyReplicas() {
    return replayed.adopt(dirty);
  }

  FunctionSizes sizes() {
    return new FunctionSizes(
        checkpoints.store,
        checkpoints.keys,
        function -> dirty.growthOf(function) - checkpoints.pages.garbageBytes(function));
  }

  /** See {@link DirtyReplicas#checkpointBytes}. */
  long checkpointBytes() {
    return dirty.checkpointBytes();
  }

  /** Closes the open commit and opens the next. No transaction may publish changes meanwhile. */
  void closeCommit() {
    ordered.closeCommit();
    synchronized (queueLock) {
      taken = queued;
      taken.isClosed = true;
      queued = new Queued();
      takenChanges = taken.changed.size();
      queuedChanges.set(0);
      takenBytes = queuedBytes.get();
      queuedBytes.addAndGet(-takenBytes);
    }
  }

  /** Takes the changes of the closed commit. */
  void take() {
    var unused = replayed.adopt(dirty);
    Set<CrdtKey> replaced = taken.discarded.isEmpty() ? Set.of() : new HashSet<>(taken.discarded);
    Predicate<CrdtHandle> hasRecentState =
        replica -> dirty.neededEntry(replica) >= journal.youngStart();
    for (QueuedChange change : taken.changed) {
      if (!replaced.isEmpty() && replaced.contains(change.key())) {
        change.takeWhole();
      } else {
        change.take(hasRecentState);
      }
    }
  }

  /** Adds the taken changes to a journal entry. May be repeated until the write has succeeded. */
  void stage(JournalEntry entry, PendingWrite write) throws IOException {

    ordered.beginStaging();
    documentIndexes.beginStaging();
    // Removals come first, because a new replica may have the same key.
    CheckpointBatch changed = stageRemovals(entry, write);
    for (QueuedChange change : taken.changed) {
      if (isRecorded(change) || hasExpired(change)) {
        documentIndexes.stage(change.key());
      }
      if (isRecorded(change) && change.needsCheckpoint()) {
        changed = changed == null ? new CheckpointBatch(checkpoints, write.batch) : changed;
        stageCheckpoint(change, changed);
        entry.addCheckpoint(number, change.key());
      } else if (isRecorded(change)) {
        stageChange(change, entry);
      } else if (hasExpired(change)) {
        entry.keep();
      }
    }
    for (CrdtHandle replica : taken.lost) {
      if (!taken.discarded.contains(replica.key())) {
        changed = changed == null ? new CheckpointBatch(checkpoints, write.batch) : changed;
        replica.beginCheckpoint();
        changed.putDamaged(replica.key(), replica.durable(), replica.number());
      }
    }
    if (changed != null) {
      finish(changed, write);
    }
    long position = journal.next();
    documentIndexes.finishStaging(position, write.batch);
    write.whenWritten(() -> committed(position));
    ordered.stage(storage.store(), write);
  }

  private void stageChange(QueuedChange change, JournalEntry entry) {
    CrdtKey key = change.key();
    Published published = change.latest();
    Crdt<?> delta = change.delta();
    Encodable body = delta == null ? published : Encodable.of(delta);
    entry.add(
        number,
        key,
        delta == null ? JournalEntry.Kind.STATE : JournalEntry.Kind.DELTA,
        body,
        published.replica(),
        sessionsOf(change.replica(), published));
    JournalEntry shipped = ordered.recordsFor(key);
    if (shipped != null) {
      shipped.addForPeers(key, body, delta == null);
    }
  }

  /** A checkpoint at the commit's position takes the place of a record. */
  private void stageCheckpoint(QueuedChange change, CheckpointBatch changed) throws IOException {
    change.replica().beginCheckpoint();
    changed.put(
        change.key(),
        change.latest(),
        sessionsOf(change.replica(), change.latest()),
        null,
        journal.next());
    JournalEntry shipped = ordered.recordsFor(change.key());
    try {
      if (shipped != null) {
        ship(change, shipped);
      }
    } catch (DamagedReplicaException lostPage) {
      if (!ordered.giveUp(change.key())) {
        throw lostPage;
      }
    }
  }

  /** A follower that gets a purge as a delta keeps a tombstone, until it purges that as a primary. */
  private static void ship(QueuedChange change, JournalEntry shipped) {
    Crdt<?> state = change.latest().transientState();
    boolean isWhole = state.weight() <= MAX_SHIPPED_STATE;
    Crdt<?> body =
        isWhole ? state : PagedState.changes(change.replica().durable().transientState(), state);
    shipped.addForPeers(change.key(), Encodable.of(body), isWhole);
  }

  /** Returns the unfinished changes to checkpoints, or null if there are none. */
  private @Nullable CheckpointBatch stageRemovals(JournalEntry entry, PendingWrite write)
      throws IOException {
    if (taken.dropped.isEmpty() && taken.discarded.isEmpty()) {
      return null;
    }
    CheckpointBatch removals = new CheckpointBatch(checkpoints, write.batch);
    for (CrdtHandle replica : taken.dropped) {
      replica.release();
      if (isStored(replica)) {
        CrdtKey key = replica.key();
        stageRemoval(key, entry);
        if (replica.mayHaveCheckpoint()) {
          removals.assume(key, index.summaries(replica, key));
          removals.remove(key);
        }
      }
    }
    for (CrdtKey key : taken.discarded) {
      stageRemoval(key, entry);
      removals.remove(key);
    }
    return removals;
  }

  private boolean isStored(CrdtHandle replica) {
    return replica.mayHaveCheckpoint() || dirty.contains(replica);
  }

  private void stageRemoval(CrdtKey key, JournalEntry entry) {
    entry.addRemoval(number, key);
    documentIndexes.stage(key);
    JournalEntry shipped = ordered.recordsFor(key);
    if (shipped != null) {
      shipped.addRemoval(0, key);
    }
  }

  void finish(CheckpointBatch changed, PendingWrite write) throws IOException {
    write.whenWritten(changed.finish());
    write.whenWritten(() -> index.repaired(changed.repaired()));
  }

  private static boolean isRecorded(QueuedChange change) {
    return change.isNewVersion() && !change.replica().isReleased();
  }

  /** An expiry needs no record, but its tombstone needs a number of its own. */
  private static boolean hasExpired(QueuedChange change) {
    return change.wasLive()
        && change.latest().isTombstone()
        && !change.replica().isReleased();
  }

  /** Sessions survive a restart only in mode {@code sync}. */
  List<SessionRecords.Saved> sessionsOf(CrdtHandle replica, Published published) {
    SessionRecords sessions = isStrict() ? replica.sessions() : null;
    return sessions == null ? List.of() : sessions.upTo(published.version());
  }

  private void committed(long position) {
    journal.countAdded(-taken.discarded.size());
    for (CrdtHandle replica : taken.dropped) {
      checkpointer.cancel(replica);
      journal.countAdded(isStored(replica) ? -1 : 0);
      if (dirty.contains(replica)) {
        dirty.remove(replica);
        if (replica.durable().weight() > QueuedChange.MAX_SMALL_WEIGHT) {
          journal.countDeleted(replica.durable().weight());
        }
      } else if (replica.mayHaveCheckpoint()) {
        journal.countReplica(0);
      }
    }
    boolean isNumbered = false;
    for (QueuedChange change : taken.changed) {
      if (isRecorded(change)) {
        journaled(change, position);
      }
      if (isRecorded(change) || hasExpired(change)) {
        change.replica().setNumber(position, change.latest());
        isNumbered = true;
      }
      change.replica().saved(change);
    }
    for (CrdtHandle replica : taken.lost) {
      if (!taken.discarded.contains(replica.key())) {
        checkpointer.cancel(replica);
        checkpointer.withhold(replica, replica.durable().version());
        dirty.remove(replica);
        index.marked(replica.key());
      }
    }
    if (isNumbered) {
      lastNumber = position;
    }
    forgetTaken();
  }

  private void journaled(QueuedChange change, long position) {
    CrdtHandle replica = change.replica();
    Crdt<?> delta = change.delta();
    if (change.needsCheckpoint()) {
      checkpointer.cancel(replica);
      dirty.remove(replica);
      return;
    }
    checkpointer.unsavedPages.update(replica, change.latest());
    noteShrinking(change);
    journal.countAdded(isStored(replica) ? 0 : 1);
    // An expiry raises the number without a record.
    long lastEntry = change.wasLive() ? replica.number() : dirty.neededEntry(replica);
    if (lastEntry < journal.youngStart()) {
      journal.countReplica(delta == null ? change.latest().weight() : 0);
    }
    if (delta == null) {
      dirty.journaledState(replica, position);
    } else if (change.latest().isPaged()) {
      dirty.journaledWithoutDelta(replica, position);
    } else {
      dirty.journaledDelta(replica, position, delta, change.latest().weight());
    }
    dirty.grew(replica, change.latest().weight() - change.savedWeight());
  }

  /** Has the space freed that a large state gives up. */
  private void noteShrinking(QueuedChange change) {
    long before = change.savedWeight();
    if (before <= QueuedChange.MAX_SMALL_WEIGHT) {
      return;
    }
    long after = change.latest().weight();
    journal.countDeleted(Math.max(0, before - after));
    // A small state that keeps changing would keep its large checkpoint forever.
    if (before > Math.max(CheckpointBatch.PART_WEIGHT, 2 * after)
        && change.replica().mayHaveCheckpoint()) {
      checkpointer.request(List.of(change.replica()), () -> {});
    }
  }

  private void forgetTaken() {
    // A promoted list would keep its young elements alive until a full collection.
    taken.changed.clear();
    taken = new Queued();

    takenChanges = 0;
    takenBytes = 0;
  }
}
