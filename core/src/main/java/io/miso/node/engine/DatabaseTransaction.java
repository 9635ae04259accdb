package io.miso.node.engine;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.object.Backlog;
import io.miso.node.engine.object.Listing;
import io.miso.node.engine.object.ObjectCore;
import io.miso.node.engine.object.Replica;
import io.miso.node.engine.object.Shard;
import io.miso.node.engine.replica.Changes;
import io.miso.node.engine.replica.PreparedRemoval;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.transaction.FetchNeed;
import io.miso.node.engine.transaction.UncommittedChanges;
import io.miso.node.engine.types.Edit;
import io.miso.node.engine.types.RangeRemoval;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NamePage;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction on {@link Databases} that does not declare its names. A run starts with {@link #begin}, and must end within the same task of the
 * event loop. If it needs a name that is on disk or not yet fetched from peers, a method throws {@link NotReadyException}. The caller then calls
 * {@link #retryWhenReady} and starts over, so a run must have no other effects before its commit.
 *
 * <p>Every method that takes an object can also throw {@link TransactionRefusedException}.
 */
public final class DatabaseTransaction {

  private static final int FEW_RUNS = 4;

  /** Until its commit, a new replica takes about as much heap as a value of this size with all its copies. */
  private static final int NEW_NAME_WEIGHT = 80;

  private static final Update DELETE = new Update.Delete();
  private static final Update NO_TTL = new Update.Expire(Deadlines.NEVER, false);

  /** The estimated heap usage of a name in a list or page, without its characters. */
  private static final long LISTED_NAME_BYTES = 80;

  private record EvictedNames(ObjectKey object) {}

  private record PageOf(ObjectKey object, String prefix, String cursor, int limit) {}

  private final Databases databases;
  private final Shard shard;
  private final List<UncommittedChanges> objects = new ArrayList<>(1);
  private @Nullable TransactionWaits waits;
  private @Nullable UncommittedChanges lastAdmitted;
  private String lastAdmittedName = "";
  private boolean writes;
  private boolean isBlind;

  /** The knowledge of a name that the next steps need, unless they are blind. */
  private FetchNeed need = FetchNeed.WRITES;

  private int runs;
  private long repeatableMs;

  /** The growth of the states in this run. */
  private long addedBytes;

  DatabaseTransaction(Databases databases, Shard shard) {
    this.databases = databases;
    this.shard = shard;
  }

  /** Starts a run. Its time does not advance. */
  public void begin() {
    shard.clock.tick();
    addedBytes = 0;
    runs++;
    if (!keepsRestarting()) {
      repeatableMs = nowMs();
    }
  }

  /**
   * Describes the steps that follow.
   *
   * @param mayWrite true if they wait while memory is short
   * @param blind true if they take effect whatever the earlier state, and so need no initial fetch
   */
  public void expect(boolean mayWrite, boolean blind) {
    writes = mayWrite;
    isBlind = blind;
    need = mayWrite ? FetchNeed.WRITES : FetchNeed.VALUE;
    lastAdmitted = null;
  }

  /** Notes that the steps that follow only read values, and set TTLs that have not passed. */
  public void expectRenewal() {
    need = FetchNeed.VALUE;
  }

  /** Like {@link #expectRenewal}, for steps that use no value. */
  public void expectOnlyTtl() {
    need = FetchNeed.EXISTENCE;
  }

  /** Returns the time of this run as Unix time in milliseconds. */
  public long nowMs() {
    return shard.clock.millis();
  }

  /** Like {@link #nowMs}, but stops advancing after a few runs. A script that derives a name from the time would otherwise wait for a new name in every run. */
  public long repeatableNowMs() {
    return repeatableMs;
  }

  /** Returns true if the transaction has had to start over several times. */
  public boolean keepsRestarting() {
    return runs > FEW_RUNS;
  }

  /** Returns a new timestamp of the node's hybrid logical clock. */
  public long nextStamp() {
    return shard.scope.rules().nextStamp(nowMs());
  }

  /** Returns true if this node knows of a peer that has an object's function, connected or not. */
  public boolean hasPeers(ObjectKey key) {
    return shard.scope.replication().hasHolders(key.function());
  }

  /** Throws if the node's certificate makes any part of the object read-only. */
  public void requireWritable(ObjectKey key) {
    require(shard.scope.readOnly().refusal(key).orElse(null));
  }

  /** Returns the maximum size of a value in bytes, for callers that must check it before they allocate. */
  public long maxValueBytes() {
    return shard.scope.settings().limits().valueBytes();
  }

  /** Makes sure that names can be used. Unlike separate reads, this waits for all of them at the same time. */
  public void prepare(ObjectKey key, Collection<String> names) {
    if (!request(key, names)) {
      throw new NotReadyException();
    }
  }

  /** Like {@link #prepare}, but returns false if the run has to wait. */
  public boolean request(ObjectKey key, Collection<String> names) {
    UncommittedChanges changes = open(key);
    boolean ready = true;
    for (String name : names) {
      ready &= admit(changes, name, changes.object.any(name));
    }
    return ready;
  }

  /** Returns the visible state under a name, whatever its type, or null if the name has no content. */
  public @Nullable Crdt<?> read(ObjectKey key, String name) {
    return admitted(key, name).lookup(name);
  }

  /**
   * Applies an edit, and returns the visible state. A CRDT that the edit creates has no deadline. A CRDT that it leaves empty is deleted.
   *
   * @param type must be the type of the name's content, if there is any
   */
  public <S extends Crdt<?>> Crdt<?> edit(ObjectKey key, String name, CrdtType type, Edit<S> edit) {
    UncommittedChanges changes = admitted(key, name);
    Changes replica = forWrite(changes, name, type);
    Crdt<?> before = replica.visible();
    return afterWrite(changes, name, replica, before, replica.edit(edit));
  }

  /**
   * Like {@link #edit}, for a removal from existing content. A worker computes the transaction's first large one, unless its name has changed in this run.
   *
   * @param next edits the result of the removal, and fails together with it; null for no edit
   */
  public <S extends Crdt<?>> Crdt<?> remove(
      ObjectKey key, String name, CrdtType type, RangeRemoval removal, @Nullable Edit<S> next) {
    UncommittedChanges changes = admitted(key, name);
    Changes replica = changes.of(name, type);
    PreparedRemoval slow = waits != null && waits.hasPrepared() ? null : replica.prepare(removal);
    if (slow != null && waits().prepare(changes.object, name, slow)) {
      throw new NotReadyException();
    }
    Crdt<?> before = replica.visible();
    return afterWrite(changes, name, replica, before, replica.remove(removal, next));
  }

  /** Like {@link #edit}, for an update that the type accepts. */
  public Crdt<?> update(ObjectKey key, String name, CrdtType type, Update update) {
    UncommittedChanges changes = admitted(key, name);
    Changes replica = forWrite(changes, name, type);
    Crdt<?> before = replica.visible();
    return afterWrite(changes, name, replica, before, replica.make(update));
  }

  private static Changes forWrite(UncommittedChanges changes, String name, CrdtType type) {
    Changes replica = changes.of(name, type);
    if (replica.visible().isEmptyWithDeadline()) {
      require(replica.make(DELETE));
    }
    return replica;
  }

  private Crdt<?> afterWrite(
      UncommittedChanges changes,
      String name,
      Changes replica,
      Crdt<?> before,
      @Nullable Refused refused) {
    require(refused);
    boolean wasLive = before.isLive();
    countGrowth(replica.visible().weight() - before.weight() + (wasLive ? 0 : NEW_NAME_WEIGHT));
    changes.count(wasLive, replica);
    if (wasLive && !replica.visible().isLive()) {
      delete(changes, name);
    } else if (!wasLive && isDeletedWithoutTtl(before)) {
      require(replica.make(NO_TTL));
    } else if (wasLive && changes.hasNamesakes(name) && replica.wasRemoval()) {
      // Otherwise the removals of several nodes could together uncover a hidden value.
      delete(changes, name, type -> type != before.type());
    }
    return replica.visible();
  }

  /** A new value must not take a TTL that a peer gave the deleted one. The data types ensure that only if the deletion has seen a TTL. */
  private static boolean isDeletedWithoutTtl(Crdt<?> before) {
    return before.deadlines().isEmpty() && !before.context().isEmpty();
  }

  /** A short command can write a large value, and the commit of a transaction cannot be split. */
  private void countGrowth(long bytes) {
    addedBytes = Math.max(0, addedBytes + bytes);
    if (!shard.scope.heap().hasRoomToCommit(addedBytes) && addedBytes > 2 * maxValueBytes()) {
      throw new TransactionRefusedException(
          new Refused(
              Reason.LIMIT,
              "",
              "the command or transaction writes more than this node's free heap can commit at once; nothing was applied. Split it, or give the node more memory"));
    }
  }

  /** Deletes the content and the deadline of all types under a name. Returns true if there was content. */
  public boolean delete(ObjectKey key, String name) {
    return delete(admitted(key, name), name);
  }

  private static boolean delete(UncommittedChanges changes, String name) {
    return delete(changes, name, type -> true);
  }

  private static boolean delete(
      UncommittedChanges changes, String name, Predicate<CrdtType> types) {
    boolean found = false;
    for (CrdtHandle each : changes.object.ofName(name)) {
      Crdt<?> visible = changes.visible(each);
      if (types.test(each.type()) && (visible.isLive() || visible.isEmptyWithDeadline())) {
        Changes replica = changes.of(name, each.type());
        require(replica.make(DELETE));
        changes.count(visible.isLive(), replica);
        found |= visible.isLive();
      }
    }
    return found;
  }

  /** Returns the number of CRDTs in an object. As in Redis, it can include some that have just expired. */
  public int size(ObjectKey key) {
    UncommittedChanges changes = complete(key);
    return changes.object.crdts() + changes.created();
  }

  /** Returns figures about the committed names of an object, in a time that does not depend on their number. */
  public DatabaseFigures figures(ObjectKey key) {
    ObjectCore object = counted(key).object;
    return DatabaseFigures.of(object, shard.conflicts.count(key), nowMs());
  }

  /** Returns all names of an object that have content, in no particular order. */
  public Set<String> names(ObjectKey key) {
    UncommittedChanges changes = complete(key);
    ObjectCore object = changes.object;
    Set<String> names = new LinkedHashSet<>();
    if (object.replicas.evicted() > 0) {
      evictedNames(object).stream().filter(name -> object.any(name) == null).forEach(names::add);
    }
    for (Iterator<CrdtHandle> all = object.replicas.onePerName(); all.hasNext(); ) {
      CrdtHandle replica = all.next();
      String name = replica.key().name();
      // Otherwise the size would still count an expired key after a flush has skipped it.
      if (!changes.has(replica)) {
        expireIfDue((Replica) replica);
      }
      if (changes.hasContent(name)) {
        names.add(name);
      }
    }
    return names;
  }

  private List<String> evictedNames(ObjectCore object) {
    ObjectKey key = object.key();
    long max = Math.max(
        Listing.MIN_LISTED, Math.min(Integer.MAX_VALUE, shard.scope.heap().spareReplicas()));
    // The pin of the whole object stops evictions, which would hide names from both lists.
    waits().pin(object, Backlog.WHOLE_OBJECT);
    List<String> names = offloaded(
        new EvictedNames(key),
        () -> shard.scope.table().scans().evictedNames(key, "", max + 1),
        found -> listedBytes(found.stream()));
    if (names.size() > max) {
      throw new TransactionRefusedException(
          new Refused(
              Reason.LIMIT,
              "",
              "cannot list more than " + max
                  + " evicted keys at once, because the list would not fit into this node's heap; use SCAN"));
    }
    return names;
  }

  /**
   * Returns one page of an object's CRDTs, without the changes of this transaction; see {@link io.miso.node.operation.NodeOperations#names}.
   */
  public NamePage page(ObjectKey key, String prefix, String cursor, int limit) {
    open(key);
    long nowMs = nowMs();
    return offloaded(
        new PageOf(key, prefix, cursor, limit),
        () -> shard.scope.table().names().page(key, prefix, cursor, limit, nowMs),
        page -> listedBytes(
            Stream.concat(Stream.of(prefix, cursor), page.crdts().stream().map(CrdtKey::name))));
  }

  private static long listedBytes(Stream<String> names) {
    return names.mapToLong(name -> LISTED_NAME_BYTES + name.length()).sum();
  }

  @SuppressWarnings("unchecked") // the class of a key determines the class of its result
  private <T> T offloaded(Object key, Supplier<T> work, ToLongFunction<T> heapBytes) {
    Object result = waits().result(key);
    if (result == null) {
      waits().offload(key, work, heapBytes);
      throw new NotReadyException();
    }
    return (T) result;
  }

  /** Publishes the changes, and ends the transaction. Returns true if there were any. */
  public boolean commit() {
    boolean changed = false;
    for (int i = 0; i < objects.size(); i++) {
      changed |= objects.get(i).hasChanges();
    }
    if (changed) {
      databases.commit(objects);
    }
    close();
    return changed;
  }

  /** Discards the changes of a run that threw {@link NotReadyException}. The action runs on the loop, and should start the next run. */
  public void retryWhenReady(Runnable action) {
    endRun();
    waits().retryWhenReady(action);
  }

  /** Returns the estimated heap usage of the waits for names so far, and of the lists of names that the next run needs. Loaded states count towards the heap limit instead. */
  public long waitingBytes() {
    return waits == null ? 0 : waits.waitingBytes();
  }

  /** Discards the changes, and ends the transaction. A pending retry is cancelled. */
  public void close() {
    endRun();
    if (waits != null) {
      waits.close();
      waits = null;
    }
  }

  private void endRun() {
    for (int i = 0; i < objects.size(); i++) {
      objects.get(i).release();
    }
    objects.clear();
    lastAdmitted = null;
  }

  private UncommittedChanges open(ObjectKey key) {
    for (int i = 0; i < objects.size(); i++) {
      if (objects.get(i).object.key().equals(key)) {
        return objects.get(i);
      }
    }
    if (!key.isOnDatabaseLoop()) {
      throw new IllegalArgumentException("not a database: " + key);
    }
    require(waits == null ? null : waits.refused());
    require(shard.refuseLocalUse(key));
    UncommittedChanges changes = new UncommittedChanges(shard.openForLocalUse(key));
    objects.add(changes);
    return changes;
  }

  /** Like {@link #counted}, once the names of the reachable peers have arrived. A database is too large for an initial fetch. */
  private UncommittedChanges complete(ObjectKey key) {
    UncommittedChanges changes = counted(key);
    if (shard.scope.replication().delaysListings(key.function())) {
      waits().awaitCatchUp(key.function());
      throw new NotReadyException();
    }
    return changes;
  }

  /** Returns an object whose number of evicted replicas is known. Admitting any name reads that number. */
  private UncommittedChanges counted(ObjectKey key) {
    UncommittedChanges changes = open(key);
    if (!changes.object.replicas.knowsEvicted()
        && !waits().admit(changes.object, key.objectId(), false, true)) {
      throw new NotReadyException();
    }
    return changes;
  }

  /** A command uses its key several times, and needs only one admission. */
  @SuppressWarnings({"ReferenceEquality", "StringEquality"}) // an equal name only costs a check
  private UncommittedChanges admitted(ObjectKey key, String name) {
    UncommittedChanges changes = open(key);
    if (changes != lastAdmitted || name != lastAdmittedName) {
      lastAdmitted = null;
      requireAdmission(changes, name);
      lastAdmitted = changes;
      lastAdmittedName = name;
    }
    return changes;
  }

  private void requireAdmission(UncommittedChanges changes, String name) {
    CrdtHandle known = changes.any(name);
    if (known != null && changes.has(known) && known.isFetched()) {
      return;
    }
    if (!admit(changes, name, known)) {
      throw new NotReadyException();
    }
    if (known == null) {
      changes.newNamesAreFetched(!isBlind || changes.object.isFetched(name));
    } else if (!changes.has(known)) {
      expireIfDue((Replica) known);
    }
  }

  private boolean admit(UncommittedChanges changes, String name, @Nullable CrdtHandle known) {
    ObjectCore object = changes.object;
    boolean defersFetch =
        isBlind || (known != null && !known.isFetched() && need.isMetLocally(name, known, changes));
    boolean isReady = known == null
        ? isBlind && object.isReadyToCreate(name)
        : object.isReady((Replica) known, writes, defersFetch);
    return isReady || waits().admit(object, name, writes, defersFetch);
  }

  /** Publishes an expiry before the timer does, so that the listener learns of it even if this transaction creates the CRDT again. */
  private void expireIfDue(Replica replica) {
    Published latest = replica.published();
    if (latest.isLive() && latest.nextMs() <= nowMs()) {
      replica.updater().expire();
    }
  }

  private TransactionWaits waits() {
    if (waits == null) {
      waits = new TransactionWaits(shard);
    }
    return waits;
  }

  private static void require(@Nullable Refused refused) {
    if (refused != null) {
      throw new TransactionRefusedException(refused);
    }
  }
}
