package io.miso.node.storage;

import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.FunctionState;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.grpc.replication.v1.PrimaryAssignment;
import io.miso.grpc.storage.v1.EarlierLife;
import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.grpc.storage.v1.StoredPositions;
import io.miso.node.engine.table.SavedCopies;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.session.SessionsOnDisk;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.format.Metadata;
import io.miso.node.storage.journal.Journal;
import io.miso.node.storage.pages.PageSweeper;
import io.miso.node.storage.recovery.JournalReplay;
import io.miso.node.storage.recovery.Recovered;
import io.miso.node.storage.recovery.Recovery;
import io.miso.node.storage.space.FunctionSizes;
import io.miso.node.storage.space.Headroom;
import io.miso.node.storage.store.DamageException;
import io.miso.node.storage.store.KeyValueStore;
import io.miso.node.storage.store.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a node: a journal of changes, and checkpoints of replicas, in one {@link KeyValueStore} (docs/adr/0034-journal.md).
 *
 * <p><b>A write</b> puts its replica into the open commit of the {@link LifeStorage}, and returns. {@link #commit} closes that commit, appends its changes to the
 * journal as one synced entry, makes them the replicas' durable states, and then runs the {@link CommitWaiters}. Only then may peers see them.
 *
 * <p><b>Between commits</b>, {@link #maintain} writes checkpoints in short steps: for replicas that the engine wants to evict, and for those that still need the old
 * half of the {@link Journal}. A start replays the journal into the checkpoints; see {@link Recovery}.
 *
 * <p><b>A failed write</b> may have taken effect, so the {@link StoreWriter} repeats it unchanged. Until it succeeds, the node refuses writes.
 *
 * <p><b>Threads.</b> This class is thread-safe, and owns no thread: a {@link Committer} calls {@link #commit} and {@link #maintain}. Locks are taken in this order: the
 * writer, the transactions' lock, a replica's monitor, a life's queue. The first is held while the disk is written, so no write on an event loop takes it. A read
 * takes it only to wait for a repair.
 */
public final class Storage implements AutoCloseable {

  /** Has {@link #commit} and then {@link #maintain} called. Any thread calls these methods. */
  public interface Committer {

    /** Commits within the commit interval. */
    void soon();

    /** Commits without delay, because something waits for it. */
    void now();

    /** Like {@link #now}, but a busy node leaves it to the next commit if that begins shortly. */
    default void shortly() {
      now();
    }

    /** Like {@link #now}, if commits are further apart than an interval. */
    default void every(Duration interval) {}

    /** Postpones checkpoints for a moment, because a peer's scan is arriving. */
    default void expectBurst() {}

    /** Has only {@link #maintain} called. */
    void maintain();

    /** Runs a task on the thread that commits. */
    default void execute(Runnable task) {
      task.run();
    }
  }

  /** The number of commits that wrote something, and their total duration. */
  public record Commits(long count, long sumMs) {
    public static final Commits NONE = new Commits(0, 0);
  }

  /**
   * The data that this node has lost and not yet received from peers.
   *
   * @param replicas the number of damaged replicas, including those that await the repair of their pages
   * @param examples the first of them
   * @param incomplete true if the node also lacks data that it cannot name
   */
  public record Damage(int replicas, List<CrdtKey> examples, boolean incomplete) {
    public static final Damage NONE = new Damage(0, List.of(), false);
  }

  /**
   * The states of an earlier life, which a release up to 0.4 had yet to merge when it stopped.
   *
   * @param node the node's id in that life
   * @param states read from disk as they are iterated
   */
  public record Left(NodeId node, Iterable<Map.Entry<CrdtKey, Crdt<?>>> states) {}

  /**
   * A store and its surroundings.
   *
   * @param restored true if the store is an old copy
   * @param compaction see {@link Disk#compact}
   * @param release runs after the store is closed
   */
  private record Backend(
      KeyValueStore store,
      Journal.Limits limits,
      Headroom headroom,
      boolean restored,
      StoreWriter.Step<Boolean> compaction,
      Runnable release) {}

  private static final int MAX_REPAIRS = 3;

  /** A start skips fewer than 2^40 replica generations, which leaves room for 16 million starts. */
  private static final int SKIPPED_BITS = 40;

  /** The values of {@link #asked}: the most urgent request to the committer since the last commit began. */
  private static final int SOON = 1;

  private static final int NOW = 2;

  private final Backend backend;
  private final boolean strict;
  private final long incarnation;
  private final Journal journal;
  private final EarlierSessions sessions;
  private final NodeRecords records;
  private final List<LifeStorage> lives = new CopyOnWriteArrayList<>();
  private final List<Left> left = new ArrayList<>();
  private final StoredNode node;
  private final FunctionSizes sizes;
  private final PageSweeper sweeper;

  /** Is its own lock. */
  private final StoreWriter writer;

  /** Transactions share the read lock. The write lock keeps the end of a commit out of a transaction. */
  private final ReentrantReadWriteLock transactions = new ReentrantReadWriteLock();

  private final CommitWaiters waiters = new CommitWaiters();
  private final AtomicInteger asked = new AtomicInteger(NOW);
  private volatile @Nullable Committer committer;
  private volatile Commits commits = Commits.NONE;
  private volatile @Nullable String fault;

  /** While there is a fault, the number of the commit that will end it. */
  private volatile long catchUpCommit;

  private volatile boolean closed;

  /**
   * Opens the storage on a disk, and commits a new incarnation. Records of format 1 are migrated.
   *
   * @param strict true if callers may see only durable states
   * @param fresh a random id, which a new node takes
   * @param nowMs Unix time
   * @throws IOException if the disk cannot be read or written
   */
  public Storage(Disk disk, boolean strict, NodeId fresh, long nowMs) throws IOException {
    this(disk, strict, fresh, nowMs, Journal.Limits.SMALL);
  }

  /** Like the other constructor, with other limits of the journal. */
  public Storage(Disk disk, boolean strict, NodeId fresh, long nowMs, Journal.Limits limits)
      throws IOException {
    this(disk, strict, fresh, nowMs, limits, Headroom.UNLIMITED);
  }

  /** Like the other constructors, on a disk whose free space is known. */
  Storage(
      Disk disk, boolean strict, NodeId fresh, long nowMs, Journal.Limits limits, Headroom headroom)
      throws IOException {
    this(
        new Backend(Migration.open(disk), limits, headroom, false, disk::compact, () -> {}),
        strict,
        fresh,
        nowMs);
  }

  /**
   * Opens the storage in a data directory, like the constructors. Closing the storage releases the
   * directory, and so does a failure.
   *
   * @param memoryBytes the limit for the store's native memory
   */
  public static Storage open(
      DataDirectory directory, long memoryBytes, boolean strict, NodeId fresh, long nowMs)
      throws IOException {
    KeyValueStore store = null;
    boolean opened = false;
    try {
      store = new DirectoryMigration(directory, memoryBytes).openStore();
      Journal.Limits limits = Journal.Limits.forHeap(Runtime.getRuntime().maxMemory());
      Backend backend = new Backend(
          store,
          limits,
          Headroom.of(directory.path()),
          directory.isRestored(),
          () -> false,
          directory::close);
      Storage storage = open(backend, strict, fresh, nowMs);
      if (backend.restored()) {
        directory.clearRestored();
      }
      opened = true;
      return storage;
    } finally {
      if (!opened) {
        Optional.ofNullable(store).ifPresent(KeyValueStore::close);
        directory.close();
      }
    }
  }

  private static Storage open(Backend backend, boolean strict, NodeId fresh, long nowMs)
      throws IOException {
    try {
      return new Storage(backend, strict, fresh, nowMs);
    } catch (IOException e) {
      if (backend.store().loss().isEmpty()) {
        throw e;
      }
      // Loading has found damage after the recovery, so that has to be repeated.
      return new Storage(backend, strict, fresh, nowMs);
    }
  }

  private Storage(Backend backend, boolean strict, NodeId fresh, long nowMs) throws IOException {
    this.backend = backend;
    this.strict = strict;
    Recovered recovered = recover(fresh);
    Metadata stored = recovered.metadata();
    NodeRecord before = stored.node();
    // The time makes it rise even if the store was replaced by an old copy.
    this.incarnation = Math.max(before.getIncarnation() + 1, nowMs / 1000);
    this.journal = recovered.unsaved().isEmpty()
        ? new Journal(backend.limits(), stored.head().nextEntry())
        : new Journal(
            backend.limits(),
            stored.head().firstEntry(),
            stored.head().nextEntry(),
            recovered.journalBytes());
    this.sessions = new EarlierSessions(
        before, strict ? stored.head().commit() : 0, this::reportedCommit, this::knowsMore);
    this.records = new NodeRecords(stored, incarnation, sessions);
    this.writer = new StoreWriter(store(), stored, journal, lives, records);
    for (EarlierLife earlier : before.getEarlierList()) {

      lives.add(new LifeStorage(
          this,
          earlier.getLife(),
          new Checkpoints(store(), earlier.getLife()),
          NodeId.of(earlier.getNodeId()),
          0,
          0,
          0,
          StoredPositions.getDefaultInstance()));
    }
    NodeId id = stored.hasIdentity() ? NodeId.of(before.getNodeId()) : fresh;
    LifeStorage life = new LifeStorage(
        this,
        before.getLife(),
        recovered.checkpoints(),
        id,
        stored.head().births() + (stored.hasIdentity() ? skippedGenerations(fresh) : 0),
        stored.head().stamp(),
        journal.next() - 1,
        before.getPositions());
    lives.add(life);
    this.sizes = life.sizes();
    this.sweeper = new PageSweeper(life.checkpoints.pages);
    try {
      loadEarlierLives();
      var unused = read(() -> life.ordered.load(store(), before.getIncarnation()));
      this.node = new StoredNode(
          id,
          incarnation,
          life.births,
          life,
          stored.functions(),
          NodeRecords.absentHours(before),
          before.getPeers(),
          load(life, recovered.unsaved()));
      commit();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Two copies of a directory skip different numbers, and so issue different replica ids. */
  private long skippedGenerations(NodeId random) {
    return 1
        + (Hashing.xxh3_64().hashLongLongLongToLong(random.high(), random.low(), incarnation)
            >>> (Long.SIZE - SKIPPED_BITS));
  }

  private Recovered recover(NodeId fresh) throws IOException {
    for (int salvages = 0; ; salvages++) {
      try {
        return Recovery.run(store(), backend.restored(), fresh, backend.headroom());
      } catch (DamageException e) {
        if (salvages == MAX_REPAIRS) {
          throw e;
        }
        var unused = store().salvage();
      }
    }
  }

  private SavedCopies load(LifeStorage life, Map<CrdtKey, JournalReplay.Outcome> unsaved)
      throws IOException {
    SavedCopies saved = read(() -> {
      life.index.loadDamaged();
      return new SavedCopies(
          life.index.loadResident(unsaved.keySet()),
          new LinkedHashSet<>(life.index.totals().keySet()));
    });
    for (Map.Entry<CrdtKey, JournalReplay.Outcome> each : unsaved.entrySet()) {
      saved.copies().add(life.replayed.add(each.getKey(), each.getValue()));
    }
    unsaved.clear();
    return saved;
  }

  private void loadEarlierLives() {
    for (LifeStorage life : lives.subList(0, lives.size() - 1)) {
      Iterable<Map.Entry<CrdtKey, Crdt<?>>> states =
          () -> new CheckpointedStates(this, life.checkpoints);
      if (!states.iterator().hasNext()) {
        life.end();
      } else {
        left.add(new Left(life.node, states));
      }
    }
  }

  /** Returns, once, the states that earlier lives had at startup. */
  public List<Left> takeLeft() {
    List<Left> taken = List.copyOf(left);
    left.clear();
    return taken;
  }

  /** Deletes the data of an earlier node id. */
  public void over(NodeId id) {
    LifeStorage present = present();
    lives.stream()
        .filter(life -> life.node.equals(id) && life.number < present.number)
        .forEach(LifeStorage::end);
  }

  private LifeStorage present() {
    List<LifeStorage> snapshot = List.copyOf(lives);
    return snapshot.get(snapshot.size() - 1);
  }

  /** Returns the node as it was at startup. */
  public StoredNode node() {
    return node;
  }

  public FunctionSizes sizes() {
    return sizes;
  }

  /** Returns the storage of the indexes on documents. */
  public IndexStore documentIndexes() {
    return present().documentIndexes;
  }

  /** Returns false if the write has failed. The next commit then reports the fault, if it persists. */
  boolean writeIndexRows(IndexStore.Stager rows) {
    synchronized (writer) {
      if (closed || fault != null) {
        return false;
      }
      try {
        writer.writeIndexRows(rows);
        return true;
      } catch (IOException e) {
        commitSoon();
        return false;
      }
    }
  }

  /** Frees the space of unused pages. It takes as long as that needs, beside the commits. */
  public void sweepPages(PageSweeper.Collector collector) {
    synchronized (sweeper) {
      sweeper.run(collector);
    }
  }

  /** Sets the committer, and asks it for a first commit. */
  public void committedBy(Committer by) {
    committer = by;
    asked.set(0);
    commitNow(false);
  }

  /** Sets the source of the membership records. {@link #knowsMore} reports their changes. */
  public void knows(Supplier<FunctionTable> others, Supplier<Map<NodeId, Integer>> absentHours) {
    records.setMembership(others, absentHours);
  }

  /** Sets the source of the peers' addresses. They are written with the next change of the membership. */
  public void met(Supplier<KnownNodes> others) {
    records.setPeers(others);
  }

  /** Returns the stored primaries of functions. */
  public List<PrimaryAssignment> primaries() {
    return records.primaries();
  }

  /** Has the next commit write the primaries of functions. */
  public void storePrimaries(List<PrimaryAssignment> assignments) {
    records.setPrimaries(assignments);
    knowsMore();
  }

  /** Returns the stored parameters of the Redis port, by function. */
  public List<FunctionState> redisParameters() {
    return records.redisParameters();
  }

  /** Has the next commit write a function's parameters. */
  public void storeRedisParameters(FunctionState parameters) {
    if (records.setRedisParameters(parameters)) {
      knowsMore();
    }
  }

  /** Reports a change in the membership table or the known peers. */
  public void knowsMore() {
    records.changed();
    commitSoon();
  }

  /** Returns the sessions of earlier processes. They can be resumed only in mode {@code sync}. */
  public SessionsOnDisk sessions() {
    return strict ? sessions : SessionsOnDisk.NONE;
  }

  /** During a fault, callers may see more than is on disk. The commit that ends the fault will have it. */
  private long reportedCommit() {
    return fault == null ? writer.committed() : catchUpCommit;
  }

  /** Returns true if callers may see only durable states. */
  public boolean isStrict() {
    return strict;
  }

  /** Returns why the last commit failed, or nothing if it succeeded. */
  public Optional<String> fault() {
    return Optional.ofNullable(fault);
  }

  public Damage damage() {
    return present().index.damage(records.isIncomplete());
  }

  /** Returns the timed commits since startup. */
  public Commits commits() {
    return commits;
  }

  /** Returns a future that completes when all changes made before this call are on disk, or when writing them has failed. */
  public CompletableFuture<Void> committed() {
    CompletableFuture<Void> attempted = new CompletableFuture<>();
    whenSafe(saved -> attempted.complete(null));
    return attempted;
  }

  /** Takes a snapshot of the committed data; see {@link KeyValueStore#snapshot}. Fails while the node cannot commit. */
  public Snapshot snapshot() throws IOException {
    String why = fault;
    if (why != null) {
      throw new IOException(why);
    }
    int epoch = writer.repairEpoch();
    try {
      return store().snapshot();
    } catch (DamageException e) {
      // Otherwise every backup would fail until something reads the damaged data.
      repair(epoch, e);
      throw e;
    }
  }

  /** Asks for a commit that nothing waits for. */
  public void commitSoon() {
    if (asked.get() < SOON && asked.compareAndSet(0, SOON)) {
      tellCommitter(Committer::soon);
    }
  }

  /** @param endsWaiting true to notify the committer again, because it may be waiting for more callers */
  void commitNow(boolean endsWaiting) {
    if (asked.getAndSet(NOW) != NOW || endsWaiting) {
      tellCommitter(Committer::now);
    }
  }

  /** Runs a task once the committer is free, without causing a commit. */
  public void runBetweenCommits(Runnable task) {
    Committer current = committer;
    if (current == null) {
      task.run();
    } else {
      current.execute(task);
    }
  }

  void expectBurst() {
    tellCommitter(Committer::expectBurst);
  }

  /** See {@link Committer#expectBurst}. */
  void setBurst(boolean isInBurst) {
    synchronized (writer) {
      journal.setBurst(isInBurst);
    }
  }

  /** Returns the number of replicas whose checkpoints lack journal entries. */
  int dirtyReplicas() {
    synchronized (writer) {
      return writer.dirtyReplicas();
    }
  }

  /** See {@link Journal#holdsLoad}. */
  boolean journalHoldsLoad() {
    synchronized (writer) {
      return journal.holdsLoad(writer.dirtyReplicas());
    }
  }

  void checkpointSoon() {
    tellCommitter(Committer::maintain);
  }

  private void tellCommitter(Consumer<Committer> request) {
    Committer current = committer;
    if (current != null) {
      request.accept(current);
    }
  }

  void whenSaved(Runnable action) {
    waiters.whenSaved(action);
    commitNow(waiters.stopExpecting());
  }

  void commitEvery(Duration interval) {
    Committer current = committer;
    if (current != null) {
      current.every(interval);
    }
  }

  void whenSafe(Consumer<Boolean> action) {
    if (fault == null) {
      waiters.whenAttempted(action);
      commitNow(waiters.stopExpecting());
    } else {
      action.accept(false);
    }
  }

  void whenSafeShortly(Consumer<Boolean> action) {
    if (fault == null) {
      waiters.whenAttempted(action);
      tellCommitter(Committer::shortly);
    } else {
      action.accept(false);
    }
  }

  void whenSafeToAnswer(Consumer<Boolean> action) {
    if (fault == null) {
      commitNow(waiters.addCaller(action));
    } else {
      action.accept(false);
    }
  }

  /** Returns true if fewer callers wait than the last commit answered. {@link Committer#now} is called when that changes. */
  boolean expectsMore() {
    return waiters.expectsMore();
  }

  /** Returns true if a replica has changed since the last commit began. */
  boolean hasChanges() {
    for (LifeStorage life : lives) {
      if (life.hasQueued()) {
        return true;
      }
    }
    return false;
  }

  void atOnce(Runnable decision) {
    transactions.readLock().lock();
    try {
      decision.run();
    } finally {
      transactions.readLock().unlock();
    }
  }

  Optional<Refused> refusal() {
    String why = fault;
    return why == null
        ? Optional.empty()
        : Optional.of(new Refused(
            Reason.UNAVAILABLE, "", "write rejected: this node cannot write to its disk: " + why));
  }

  boolean isIncomplete() {
    return records.isIncomplete();
  }

  void setComplete() {
    records.setComplete();
    commitSoon();
  }

  long incarnation() {
    return incarnation;
  }

  NodeRecords records() {
    return records;
  }

  /** Has the next commit record that it is the last one of this start. */
  void markStopped() {
    records.setStopped();
    knowsMore();
  }

  KeyValueStore store() {
    return backend.store();
  }

  Journal journal() {
    return journal;
  }

  /** See {@link StoreWriter#repairEpoch}. */
  int repairEpoch() {
    return writer.repairEpoch();
  }

  /** See {@code Head.writersFrom}. */
  long writersFrom() {
    return records.writersFrom();
  }

  /** Like {@link KeyValueStore#mayContain}, but also true for a key that a repair may yet restore. */
  boolean mayContain(byte[] key) {
    int epoch = writer.repairEpoch();
    return store().mayContain(key) || epoch % 2 != 0 || epoch != writer.repairEpoch();
  }

  /**
   * Reads from the store. If the read meets damage or overlaps a repair, it is repeated after the repair.
   *
   * @throws NodeLeftException if storage is closed
   */
  <T> T read(StoreWriter.Step<T> read) {
    try {
      for (int repairs = 0; ; repairs++) {
        int epoch = writer.repairEpoch();
        DamageException damage = null;
        try {
          if (epoch % 2 == 0) {
            T result = read.run();
            if (epoch == writer.repairEpoch()) {
              return result;
            }
          }
        } catch (DamageException e) {
          if (repairs >= MAX_REPAIRS) {
            throw e;
          }
          damage = e;
        }
        repair(epoch, damage);
      }
    } catch (IOException e) {
      throw closed ? new NodeLeftException() : new UncheckedIOException(e);
    }
  }

  /** Waits for a running repair. Starts one if the last has failed, or if the damage was found after it. */
  private void repair(int epoch, @Nullable DamageException damage) throws IOException {
    synchronized (writer) {
      writer.repairIfNeeded(damage != null && epoch == writer.repairEpoch() ? damage : null);
    }
    checkpointSoon();
  }

  /** Writes all changes that were made before this call, and counts the commit. Does nothing once storage is closed. */
  public void commit(LongSupplier steadyMs) throws IOException {
    long beganMs = steadyMs.getAsLong();
    if (append()) {
      Commits before = commits;
      commits = new Commits(before.count() + 1, before.sumMs() + steadyMs.getAsLong() - beganMs);
    }
  }

  /**
   * Writes all changes that were made before this call, and then all checkpoints that are due.
   *
   * @throws IOException if that failed; writes are then refused until a commit succeeds
   */
  public void commit() throws IOException {
    var unused = append();
    boolean more = true;
    while (more) {
      more = checkpoint(writer::maintain);
    }
  }

  /** Returns false if there was nothing to write. */
  private boolean append() throws IOException {
    synchronized (writer) {
      if (closed) {
        return false;
      }
      asked.set(0);
      waiters.beginCommit();
      boolean wrote;
      try {
        wrote = writer.commit(this::takeChanges, fault == null ? 0 : catchUpCommit);
      } catch (IOException e) {
        catchUpCommit = writer.catchUpCommit();
        fault = String.valueOf(e.getMessage());
        waiters.endCommit(false);
        throw e;
      }
      fault = null;
      waiters.endCommit(true);
      return wrote;
    }
  }

  private void takeChanges() {
    assert transactions.getReadHoldCount() == 0 : "a commit begins within a transaction";
    List<LifeStorage> snapshot = List.copyOf(lives);
    transactions.writeLock().lock();
    try {
      snapshot.forEach(LifeStorage::closeCommit);
    } finally {
      transactions.writeLock().unlock();
    }
    snapshot.forEach(LifeStorage::take);
  }

  /** Takes one short step that writes checkpoints or frees disk space. Returns true if another step may be due. */
  boolean maintain() throws IOException {
    boolean more = checkpoint(writer::maintain);
    while (more && (journal.isOverfull() || present().checkpointer.unsavedPages.areOverfull())) {
      more = checkpoint(writer::maintain);
    }
    if (store() instanceof DiskStore && !closed && fault == null) {
      // A node on a Disk may be simulated, and then has no thread for this.
      sweepPages(garbageBytes -> false);
    }
    synchronized (writer) {
      return (!closed && backend.compaction().run()) || more;
    }
  }

  /** Starts to replace a long journal with checkpoints between the commits, so that the next start replays only later changes. */
  public void shortenJournal() {
    synchronized (writer) {
      if (journal.isWorthClearing()) {
        journal.retireEntries();
      }
    }
    checkpointSoon();
  }

  /** Returns true until the work of {@link #shortenJournal} is done, unless the node cannot write. */
  public boolean isShorteningJournal() {
    synchronized (writer) {
      return !closed && fault == null && journal.hasRetiredEntries();
    }
  }

  /** Checkpoints as many replicas as time allows, so that the next start has less to replay. */
  void drain(BooleanSupplier hasTime) throws IOException {
    boolean more = true;
    while (more && hasTime.getAsBoolean()) {
      more = checkpoint(writer::drain);
    }
  }

  private boolean checkpoint(StoreWriter.Step<Boolean> step) throws IOException {
    synchronized (writer) {
      boolean succeeded = false;
      try {
        if (closed || fault != null) {
          return false;
        }
        boolean more = step.run();
        succeeded = true;
        return more;
      } finally {
        for (LifeStorage life : lives) {
          if (succeeded) {
            life.checkpointer.reportCompleted();
          } else {
            life.checkpointer.abandonRequests();
          }
        }
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    lives.forEach(life -> life.checkpoints.pages.close());
    store().close();
    backend.release().run();
  }
}
