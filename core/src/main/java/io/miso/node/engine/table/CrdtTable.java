package io.miso.node.engine.table;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.heap.ReplicaHeap;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.StoredReplicas.Digest;
import io.miso.node.engine.watch.Watch;
import io.miso.node.engine.watch.Watches;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.WatchedNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All replicas of a node, by function, object and name. Any thread reads; each object is changed
 * only by its event loop. Methods that can return evicted replicas read the disk, so an event loop
 * must not call them.
 *
 * <p>Invariant: a replica that is not in memory has a checkpoint with its latest state. A reader
 * therefore checks memory first and the disk second; see {@link StoredReplicas}.
 */
public final class CrdtTable implements ReplicaHeap {
  private final ConcurrentHashMap<String, FunctionReplicas> functions = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<String, Integer> eras = new ConcurrentHashMap<>();
  private final Watches watches;
  private final NameIndex names = new NameIndex(this);
  private final TableScans scans = new TableScans(this);
  private final DiscardedEntries discardedEntries = new DiscardedEntries();
  private final ChangeListeners listeners = new ChangeListeners();

  /** No evicted replica has an expiry event before this time. */
  private final AtomicLong nextEvictedDueMs = new AtomicLong(Deadlines.NEVER);

  private final ExpiryDebt expiryDebt = new ExpiryDebt();

  private volatile @Nullable Durability attached;
  private volatile StoredReplicas stored = StoredReplicas.NONE;
  private volatile OrderedCopies ordered = Durability.NONE.orderedCopies();
  private volatile ChangeNumbers numbers = new ChangeNumbers(Durability.NONE);

  /** Creates a table whose heap is never full. */
  public CrdtTable() {
    this(new HeapRoom());
  }

  public CrdtTable(HeapRoom heap) {
    this.watches = new Watches(this::watchedBy, heap::isFull, heap.clients());
  }

  public DiscardedEntries discardedEntries() {
    return discardedEntries;
  }

  /** Returns the estimated heap of the written replicas in memory. */
  public long heapBytes() {
    return functions.values().stream()
        .mapToLong(function -> function.heap.bytes())
        .sum();
  }

  public long heapBytes(String function) {
    FunctionReplicas replicas = functions.get(function);
    return replicas == null ? 0 : replicas.heap.bytes();
  }

  @Override
  public Map<String, Long> heapBytesByFunction() {
    Map<String, Long> bytes = new HashMap<>();
    functions.forEach((name, function) -> bytes.put(name, function.heap.bytes()));
    return bytes;
  }

  /** Returns the replica if it is in memory. It may be one that was only read. */
  public @Nullable CrdtHandle here(CrdtKey key) {
    FunctionReplicas function = functions.get(key.object().function());
    return function == null ? null : function.get(key);
  }

  /**
   * Returns the replica. An evicted one is read for this call and stays evicted.
   *
   * @throws DamagedReplicaException if its stored state is damaged
   */
  public @Nullable CrdtHandle get(CrdtKey key) {
    CrdtHandle here = here(key);
    if (here != null || !evictedTypes(key.object().function()).contains(key.type())) {
      return here == null ? null : here.unlessLost();
    }
    return ofName(key.object(), key.name()).stream()
        .filter(replica -> replica.key().type() == key.type())
        .findFirst()
        .orElse(null);
  }

  /** Returns true if the replica is only on disk, even if it is damaged. */
  public boolean isEvicted(CrdtKey key) {
    return here(key) == null && read(key.object(), key.name()).keys().contains(key);
  }

  /** Returns true if this node has a replica with content, in memory or evicted. */
  public boolean hasContent(CrdtKey key) {
    CrdtHandle replica = here(key);
    return replica == null
        ? read(key.object(), key.name()).digests().stream()
            .anyMatch(each -> each.key().equals(key) && !each.isTombstone())
        : replica.hasContent();
  }

  /** Returns the written replicas of all types under a name that are in memory. */
  public List<CrdtHandle> here(ObjectKey object, String name) {
    return written(replicasOf(object), name);
  }

  private static List<CrdtHandle> written(@Nullable ObjectReplicas replicas, String name) {
    List<CrdtHandle> all = replicas == null ? List.of() : replicas.ofName(name);
    if (all.size() > 1) {
      return all.stream().filter(CrdtTable::isWritten).toList();
    }
    return all.isEmpty() || isWritten(all.get(0)) ? all : List.of();
  }

  /**
   * Returns the written replicas of all types under a name, including evicted ones.
   *
   * @throws DamagedReplicaException if a stored state is damaged
   */
  public List<CrdtHandle> ofName(ObjectKey object, String name) {
    List<CrdtHandle> here = here(object, name);
    FunctionReplicas function = functions.get(object.function());
    if (!here.isEmpty() || function == null) {
      here.forEach(CrdtHandle::unlessLost);
      return here;
    }
    StoredName evicted = function.reader.read(object, name);
    // One that entered memory meanwhile is preferred, so that a peer's actor marks it as shared.
    here = here(object, name);
    return here.isEmpty() ? function.reader.detached(evicted, era(object.function())) : here;
  }

  /** Reads the evicted replicas of a name that is not in memory. They stay evicted until {@link #loaded}. */
  public StoredName read(ObjectKey object, String name) {
    FunctionReplicas function = functions.get(object.function());
    return function == null ? StoredName.NONE : function.reader.read(object, name);
  }

  /** Returns the written replicas of an object that are in memory. */
  public List<CrdtHandle> here(ObjectKey object) {
    List<CrdtHandle> all = new ArrayList<>();
    forEachHere(object, all::add);
    return all;
  }

  /** Returns the written replicas of an object, including evicted ones. They must all fit into memory. */
  public List<CrdtHandle> ofObject(ObjectKey object) {
    List<CrdtHandle> all = new ArrayList<>();
    scans.allNames(object).forEachRemaining(name -> all.addAll(ofName(object, name)));
    return all;
  }

  void forEachHere(ObjectKey object, Consumer<CrdtHandle> action) {
    ObjectReplicas replicas = replicasOf(object);
    if (replicas != null) {
      replicas.forEach(replica -> {
        if (isWritten(replica)) {
          action.accept(replica);
        }
      });
    }
  }

  /** Returns true if a list of names includes the replica. */
  public static boolean isListed(CrdtHandle replica, long nowMs) {
    return replica.ownsName() && hasValue(replica, nowMs);
  }

  /** Returns true if the replica has a value, even one that a type conflict hides. */
  static boolean hasValue(CrdtHandle replica, long nowMs) {
    Published latest = replica.published();
    return replica.visibleVersion().isLive()
        && (!latest.expires() || latest.asOfIfReadable(nowMs).isLive());
  }

  public NameIndex names() {
    return names;
  }

  public ChangeListeners listeners() {
    return listeners;
  }

  public TableScans scans() {
    return scans;
  }

  public StoredReplicas stored() {
    return stored;
  }

  /** Returns the ids of a function's objects that are in memory. */
  List<String> objectsHere(String function) {
    FunctionReplicas replicas = functions.get(function);
    List<String> ids = new ArrayList<>();
    if (replicas != null) {
      replicas.objects.forEach(object -> ids.add(object.key().objectId()));
    }
    return ids;
  }

  /** Visits the written replicas of a function that are in memory. */
  public void forEachHere(String function, Consumer<CrdtHandle> action) {
    FunctionReplicas replicas = functions.get(function);
    if (replicas != null) {
      replicas.forEach(action);
    }
  }

  /** Returns the replicas of {@link TableScans#replicas} for one function. They must all fit into memory. */
  public Collection<CrdtHandle> ofFunction(String function) {
    List<CrdtHandle> all = new ArrayList<>();
    scans.replicas(List.of(function)).forEachRemaining(all::add);
    return all;
  }

  /** Returns the functions of which this node has a replica. */
  public Set<String> functions() {
    Set<String> names = new LinkedHashSet<>(functions.keySet());
    names.removeIf(function -> !has(function));
    return names;
  }

  public boolean has(String function) {
    return count(function) > 0;
  }

  /** Returns the number of a function's replicas, including tombstones and evicted ones. */
  public int count(String function) {
    FunctionReplicas replicas = functions.get(function);
    return replicas == null ? 0 : replicas.count.get();
  }

  public int countHere(String function) {
    FunctionReplicas replicas = functions.get(function);
    return replicas == null ? 0 : replicas.countInMemory();
  }

  /** Returns the number of a function's objects that contain a CRDT. */
  public int countObjects(String function) {
    FunctionReplicas replicas = functions.get(function);
    return replicas == null ? 0 : replicas.occupiedObjects();
  }

  /** Returns the types of which the function has ever had an evicted replica. */
  public List<CrdtType> evictedTypes(String function) {
    FunctionReplicas replicas = functions.get(function);
    return replicas == null ? List.of() : replicas.evicted.types();
  }

  /** Returns false if the function has no document, nor the tombstone of one. It may stay true after the last one was dropped. */
  public boolean mayHaveDocuments(String function) {
    FunctionReplicas replicas = functions.get(function);
    return replicas != null && replicas.mayHaveDocuments();
  }

  /** Returns false if no replica of the object is evicted, or was at any time since its caller last checked memory. Does not read the disk. */
  public boolean mayHaveStored(ObjectKey object) {
    return !evictedTypes(object.function()).isEmpty() && stored.mayContain(object);
  }

  /** Adds the numbers of a function's evicted replicas by type. */
  public void countEvicted(String function, Map<CrdtType, Integer> counts) {
    FunctionReplicas replicas = functions.get(function);
    if (replicas != null) {
      replicas.evicted.addCountsTo(counts);
    }
  }

  /** Returns the keys of evicted replicas with an expiry event, at most the given number. The caller must load them. */
  public List<CrdtKey> expiredEvicted(long nowMs, int max) {
    List<CrdtKey> expired = new ArrayList<>();
    if (nextEvictedDueMs.get() > nowMs) {
      expiryDebt.expired(0, false);
      return expired;
    }
    // Reset first: a concurrent eviction is either found below, or lowers the time afterwards.
    long fromMs = nextEvictedDueMs.getAndSet(Deadlines.NEVER);
    stored.scanDue(Math.max(0, fromMs), due -> {
      if (due.dueMs() > nowMs || expired.size() == max) {
        nextEvictedDueMs.accumulateAndGet(due.dueMs(), Math::min);
        return false;
      }
      if (here(due.key()) == null) {
        expired.add(due.key());
      }
      return true;
    });
    expiryDebt.expired(expired.size(), expired.size() == max);
    return expired;
  }

  /** Returns true if writes should wait for the expiry of evicted replicas. */
  public boolean isExpiryBehind() {
    return expiryDebt.isExceeded();
  }

  /** Returns how often the function has stopped running here. A replica evicted in an earlier era needs a new initial fetch. */
  public int era(String function) {
    return eras.getOrDefault(function, 0);
  }

  /** Starts a new {@link #era}, and returns it. */
  public int nextEra(String function) {
    return eras.merge(function, 1, Integer::sum);
  }

  /** Forgets the eras of functions that have neither objects nor data. */
  public void trimEras() {
    eras.keySet().retainAll(functions.keySet());
  }

  /** Sets the storage that numbers the changes, and to which replicas are evicted. Call this first; a repetition has no effect. */
  public void attach(Durability durability) {
    if (durability.equals(attached)) {
      return;
    }
    attached = durability;
    stored = durability.stored();
    ordered = durability.orderedCopies();
    numbers = new ChangeNumbers(durability);
  }

  public OrderedCopies ordered() {
    return ordered;
  }

  public ChangeNumbers numbers() {
    return numbers;
  }

  public LastNumbers lastNumbers(String function) {
    FunctionReplicas replicas = functions.get(function);
    return replicas == null ? LastNumbers.NONE : replicas.lastNumbers;
  }

  /** Returns the number of a function's tombstones that are only on disk. */
  public int countEvictedTombstones(String function) {
    FunctionReplicas replicas = functions.get(function);
    return replicas == null ? 0 : replicas.evicted.tombstones();
  }

  /**
   * Starts a pass over a function's evicted tombstones, unless all have higher numbers. The caller must {@link #keepEvictedTombstone} each one that stays.
   */
  public boolean beginTombstonePass(String function, long maxNumber) {
    FunctionReplicas replicas = functions.get(function);
    boolean isDue = replicas != null
        && replicas.evicted.tombstones() > 0
        && replicas.firstEvictedTombstone.get() <= maxNumber;
    if (replicas != null && isDue) {
      // Reset first: a concurrent eviction is either found by the pass, or lowers the number
      // afterwards.
      replicas.firstEvictedTombstone.set(Long.MAX_VALUE);
    }
    return isDue;
  }

  public void keepEvictedTombstone(String function, long number) {
    FunctionReplicas replicas = functions.get(function);
    if (replicas != null) {
      replicas.firstEvictedTombstone.accumulateAndGet(number, Math::min);
    }
  }

  /** Adds the indexed replicas as evicted ones, and returns their functions. Call this before any other change. */
  public Set<String> start() {
    Map<String, StoredReplicas.Totals> all = new TreeMap<>(stored.totals());
    all.forEach((name, totals) -> {
      FunctionReplicas function = new FunctionReplicas(name, stored);
      function.evicted.addAll(totals);
      function.count.set(function.evicted.count());
      function.addOccupied(totals.objects());
      function.lastNumbers.noteChange(numbers.last(), !totals.tombstones().isEmpty());
      function.lastNumbers.noteEviction(numbers.last());
      functions.put(name, function);
      nextEvictedDueMs.set(0);
    });
    return all.keySet();
  }

  /** Adds an object without replicas in memory. */
  public ObjectReplicas open(ObjectKey key, CrdtHandle.Owner owner) {
    FunctionReplicas function = functions.compute(key.function(), (name, known) -> {
      FunctionReplicas replicas = known == null ? new FunctionReplicas(name, stored) : known;
      boolean mayHaveEvicted = replicas.evicted.count() > 0 && stored.mayContain(key);
      replicas.objects.add(new ObjectReplicas(key, owner, replicas, mayHaveEvicted));
      return replicas;
    });
    return requireNonNull(function.objects.get(key.objectId()));
  }

  /** Removes an object that has no replicas in memory. */
  public void close(ObjectReplicas object) {
    functions.computeIfPresent(object.key().function(), (name, function) -> {
      function.objects.remove(object);
      return function.objects.isEmpty() && function.count.get() == 0 ? null : function;
    });
  }

  /** Counts a replica after its first state was published. Returns true if it is the function's first. */
  public boolean created(ObjectReplicas object, CrdtHandle replica) {
    object.function().note(replica);
    boolean isFirst = object.function().count.getAndIncrement() == 0;
    object.function().heap.count(replica, 1);
    names.add(replica.key());
    watches.came(replica);
    listeners.created(object.key());
    return isFirst;
  }

  /** Removes a written replica. Returns true if it was the function's last. */
  public boolean drop(ObjectReplicas object, CrdtHandle replica) {
    object.remove(replica);
    object.function().heap.count(replica, -1);
    watches.dropped(replica);
    if (replica.namesakes().isEmpty()
        || replica.namesakes().stream()
            .noneMatch(each -> !each.equals(replica) && isWritten(each))) {
      names.remove(replica.key());
    }
    return object.function().count.decrementAndGet() == 0;
  }

  /**
   * Removes a replica from memory and keeps it on disk. Returns false if it has to stay.
   *
   * @param fetchedInEra the {@link #era} of its last initial fetch
   */
  public boolean evict(ObjectReplicas object, CrdtHandle replica, int fetchedInEra) {
    CrdtKey key = replica.key();
    if (!replica.namesakes().isEmpty()
        || !replica.mayLeave()
        || object.isHidden(key)
        || !stored.release(replica)) {
      return false;
    }
    FunctionReplicas function = object.function();
    function.lastNumbers.noteEviction(replica.number());
    function.evicted.add(key, replica.isTombstone(), fetchedInEra);
    object.setEvicted(object.evicted() + (replica.isTombstone() ? 0 : 1));
    object.remove(replica);
    object.function().heap.count(replica, -1);
    names.remove(key);
    if (replica.isTombstone()) {
      keepEvictedTombstone(function.name, replica.number());
    } else if (replica.published().nextMs() != Deadlines.NEVER) {
      expiryDebt.evicted();
      nextEvictedDueMs.accumulateAndGet(replica.published().nextMs(), Math::min);
    }
    return true;
  }

  /** Returns false if a name that is not in memory can be used without reading the disk. Does not read the disk. */
  public boolean needsDisk(ObjectReplicas object, String name) {
    boolean hasEvicted = object.evicted() > 0 || object.function().evicted.tombstones() > 0;
    return !object.knowsEvicted() || (hasEvicted && stored.mayContain(object.key(), name));
  }

  /** Returns true if an evicted replica had its initial fetch in an era. It may return false although it had. */
  public boolean wasFetched(ObjectReplicas object, Digest replica, int era) {
    return object.function().evicted.wasFetched(replica, era);
  }

  /** Moves the replicas of one name from disk into memory. */
  public void loaded(
      ObjectReplicas object, List<? extends CrdtHandle> replicas, List<Digest> digests) {
    object.addAll(replicas);
    digests.forEach(each -> uncount(object, each));
    for (CrdtHandle replica : replicas) {
      object.function().heap.count(replica, 1);
      names.add(replica.key());
      watches.came(replica);
    }
  }

  private static void uncount(ObjectReplicas object, Digest evicted) {
    object.function().evicted.remove(evicted);
    object.setEvicted(object.evicted() - (evicted.isTombstone() ? 0 : 1));
  }

  /** Stops counting an evicted replica that was replaced or deleted without being loaded. Returns true if it was the function's last. */
  public boolean forgetEvicted(ObjectReplicas object, Digest replica) {
    uncount(object, replica);
    return object.function().count.decrementAndGet() == 0;
  }

  /**
   * Creates a watch, which starts with {@link Watch#beginAfter}.
   *
   * @param ready see {@link Watch}
   */
  public Watch watch(ObjectKey object, WatchedNames watched, Runnable ready) {
    return watches.open(object, watched, ready);
  }

  /** Ends every watch, because the node has stopped. */
  public void endWatches() {
    watches.endAll(new NodeLeftException());
  }

  /** The engine loads a watch's replicas before it begins, and does not evict them while it lasts. */
  private Collection<CrdtHandle> watchedBy(Watch watch) {
    String name = watch.names().oneName();
    return (name.isEmpty() ? here(watch.object()) : here(watch.object(), name))
        .stream().filter(replica -> watch.names().contains(replica.key())).toList();
  }

  @Nullable
  ObjectReplicas replicasOf(ObjectKey object) {
    FunctionReplicas function = functions.get(object.function());
    return function == null ? null : function.objects.get(object.objectId());
  }

  private static boolean isWritten(CrdtHandle replica) {
    return replica.published().version() > 0;
  }
}
