package io.miso.node.engine.table;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.watch.Watch;
import io.miso.node.engine.watch.Watches;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.WatchedNames;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.FunctionDigests;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All replicas of a node, by function, object and name. Any thread reads; each object is changed
 * only by its event loop. Methods that can return evicted replicas read the disk, so an event loop
 * must not call them.
 *
 * <p>Invariant: a replica is in memory, evicted, or both. Eviction and loading each add it before
 * they remove it. A reader must therefore check memory, then the evicted replicas, then memory again.
 */
public final class CrdtTable {
  /** How often a lookup is repeated if the replica moves between memory and disk meanwhile. */
  private static final int MAX_ATTEMPTS = 10;

  private final ConcurrentHashMap<String, FunctionReplicas> functions = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<String, Integer> eras = new ConcurrentHashMap<>();
  private final Watches watches = new Watches(this::watchedBy);
  private final NameIndex names = new NameIndex(this);

  /** Returns the replica if it is in memory. It may be one that was only read. */
  public @Nullable CrdtHandle here(CrdtKey key) {
    FunctionReplicas function = functions.get(key.object().function());
    return function == null ? null : function.get(key);
  }

  /** Returns the replica. An evicted one is read for this call and stays evicted. */
  public @Nullable CrdtHandle get(CrdtKey key) {
    CrdtHandle here = here(key);
    for (int attempt = 0; here == null && attempt < MAX_ATTEMPTS; attempt++) {
      FunctionReplicas function = functions.get(key.object().function());
      EvictedReplicas.Aside evicted = function == null ? null : function.evicted.get(key);
      if (evicted == null) {
        return here(key);
      }
      CrdtHandle read = evicted.look();
      if (read != null) {
        return read.key().equals(key) ? read : null;
      }
      here = here(key);
    }
    return here;
  }

  public boolean isEvicted(CrdtKey key) {
    FunctionReplicas function = functions.get(key.object().function());
    return function != null && function.evicted.get(key) != null;
  }

  /** Returns true if this node has a replica with content, in memory or evicted. */
  public boolean hasContent(CrdtKey key) {
    CrdtHandle replica = here(key);
    return replica == null ? isEvicted(key) : replica.hasContent();
  }

  /** Returns the written replicas of all types under a name that are in memory. */
  public List<CrdtHandle> here(ObjectKey object, String name) {
    ObjectReplicas replicas = replicasOf(object);
    return replicas == null
        ? List.of()
        : replicas.ofName(name).stream().filter(CrdtTable::isWritten).toList();
  }

  /** Returns the written replicas of all types under a name, including evicted ones. */
  public List<CrdtHandle> ofName(ObjectKey object, String name) {
    List<CrdtHandle> here = here(object, name);
    if (!here.isEmpty()) {
      return here;
    }
    if (countEvicted(object) == 0) {
      return here(object, name);
    }
    return Arrays.stream(CrdtType.values())
        .map(type -> get(new CrdtKey(object, name, type)))
        .filter(replica -> replica != null && isWritten(replica))
        .toList();
  }

  /** Returns the written replicas of an object that are in memory. */
  public List<CrdtHandle> here(ObjectKey object) {
    List<CrdtHandle> all = new ArrayList<>();
    forEachHere(object, all::add);
    return all;
  }

  /** Returns the written replicas of an object, including evicted ones. */
  public List<CrdtHandle> ofObject(ObjectKey object) {
    Map<CrdtKey, CrdtHandle> all = new LinkedHashMap<>();
    forEach(object, replica -> all.put(replica.key(), replica));
    return new ArrayList<>(all.values());
  }

  /** Visits every written replica of an object at least once, and holds one evicted state at a time. */
  public void forEach(ObjectKey object, Consumer<CrdtHandle> action) {
    boolean mayLoad = countEvicted(object) > 0;
    forEachHere(object, action);
    List<EvictedReplicas.Aside> evicted = evictedOf(object);
    for (EvictedReplicas.Aside each : evicted) {
      CrdtHandle read = each.look();
      if (read != null) {
        action.accept(read);
      }
    }
    if (mayLoad || !evicted.isEmpty()) {
      forEachHere(object, action);
    }
  }

  private void forEachHere(ObjectKey object, Consumer<CrdtHandle> action) {
    ObjectReplicas replicas = replicasOf(object);
    if (replicas != null) {
      replicas.forEach(replica -> {
        if (isWritten(replica)) {
          action.accept(replica);
        }
      });
    }
  }

  /** Returns the keys of an object's replicas that pass a test, sorted by name and type. */
  public List<CrdtKey> keys(ObjectKey object, Predicate<CrdtHandle> test) {
    Set<CrdtKey> keys =
        new TreeSet<>(Comparator.comparing(CrdtKey::name).thenComparing(CrdtKey::type));
    forEach(object, replica -> {
      if (test.test(replica)) {
        keys.add(replica.key());
      }
    });
    return List.copyOf(keys);
  }

  /** Returns true if a list of names includes the replica. */
  public static boolean isListed(CrdtHandle replica, long nowMs) {
    Published latest = replica.published();
    return replica.ownsName()
        && (latest.isPacked() ? latest.isLive() : replica.visible().isLive())
        && (!latest.expires() || latest.asOf(nowMs).isLive());
  }

  public NameIndex names() {
    return names;
  }

  /** Visits the written replicas of a function that are in memory. */
  public void forEachHere(String function, Consumer<CrdtHandle> action) {
    FunctionReplicas replicas = functions.get(function);
    if (replicas != null) {
      replicas.forEach(action);
    }
  }

  /** Returns the written replicas of a function, including evicted ones. */
  public Collection<CrdtHandle> ofFunction(String function) {
    Set<ObjectKey> objects = new LinkedHashSet<>(aside(function).keySet());
    forEachHere(function, replica -> objects.add(replica.key().object()));
    objects.addAll(aside(function).keySet());
    List<CrdtHandle> all = new ArrayList<>();
    objects.forEach(object -> all.addAll(ofObject(object)));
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

  /** Returns the number of evicted replicas of each object of a function. */
  public Map<ObjectKey, Integer> aside(String function) {
    Map<ObjectKey, Integer> counts = new LinkedHashMap<>();
    FunctionReplicas replicas = functions.get(function);
    if (replicas != null) {
      replicas.evicted.counts(counts::put);
    }
    return counts;
  }

  /** Returns the digests of an object's evicted replicas. */
  public List<? extends DigestEntry> aside(ObjectKey object) {
    return evictedOf(object);
  }

  private List<EvictedReplicas.Aside> evictedOf(ObjectKey object) {
    FunctionReplicas function = functions.get(object.function());
    return function == null ? List.of() : function.evicted.of(object);
  }

  public int countEvicted(ObjectKey object) {
    FunctionReplicas function = functions.get(object.function());
    return function == null ? 0 : function.evicted.count(object);
  }

  /** Adds the numbers of a function's evicted replicas by type. */
  public void countEvicted(String function, Map<CrdtType, Integer> counts) {
    FunctionReplicas replicas = functions.get(function);
    if (replicas != null) {
      replicas.evicted.countTypes(counts);
    }
  }

  /** Returns the first names of an object's evicted replicas that start with a prefix. */
  public List<String> evictedNames(ObjectKey object, String prefix, long max) {
    return aside(object).stream()
        .flatMap(each -> each.copies().stream())
        .map(copy -> copy.key().name())
        .filter(name -> name.startsWith(prefix))
        .limit(max)
        .toList();
  }

  /** Returns the keys of evicted replicas with expired data, at most the given number. */
  public List<CrdtKey> expiredEvicted(long nowMs, int max) {
    List<CrdtKey> expired = new ArrayList<>();
    for (FunctionReplicas function : functions.values()) {
      // Reset first: a concurrent eviction is either found below, or lowers the time afterwards.
      if (function.nextEvictedExpiryMs.get() <= nowMs) {
        function.nextEvictedExpiryMs.set(Deadlines.NEVER);
        function.evicted.addExpired(nowMs, max, expired);
        function.nextEvictedExpiryMs.accumulateAndGet(function.evicted.nextMs(), Math::min);
      }
    }
    return expired;
  }

  /** Returns the function's digests. The cost is proportional to the changes since the last call. */
  public FunctionDigests digests(String function) {
    FunctionReplicas replicas = functions.get(function);
    return replicas == null ? FunctionDigests.empty() : replicas.digests.look();
  }

  /** Returns the number of replicas whose {@link #digests} will be allocated when the first peer connects. */
  public long undigested() {
    return functions.values().stream()
        .filter(function -> !function.digests.isMade())
        .mapToLong(function -> function.evicted.count())
        .sum();
  }

  /** Applies the changes that digests have queued while no peer asked for them. */
  public void trimDigests() {
    functions.values().forEach(function -> function.digests.trim());
  }

  /** Calls {@link CrdtHandle#share} on these replicas. */
  public void share(Collection<CrdtKey> keys) {
    for (CrdtKey key : keys) {
      CrdtHandle replica = here(key);
      if (replica != null) {
        replica.share();
      }
    }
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

  /**
   * Adds the evicted replicas that a function had at startup. Call this before any other change.
   *
   * @param version the version of all these replicas
   */
  public void start(String function, EvictedReplicas evicted, Durability disk, long version) {
    evicted.startedWith(disk, version);
    functions.put(function, new FunctionReplicas(evicted, () -> era(function)));
  }

  /** Adds an object without replicas in memory. */
  public ObjectReplicas open(ObjectKey key) {
    FunctionReplicas function = functions.compute(key.function(), (name, known) -> {
      FunctionReplicas replicas =
          known == null ? new FunctionReplicas(new EvictedReplicas(), () -> era(name)) : known;
      replicas.objects.put(key.objectId(), new ObjectReplicas(key, replicas));
      return replicas;
    });
    return requireNonNull(function.objects.get(key.objectId()));
  }

  /** Removes an object that has no replicas in memory. */
  public void close(ObjectReplicas object) {
    functions.computeIfPresent(object.key().function(), (name, function) -> {
      function.objects.remove(object.key().objectId());
      return function.objects.isEmpty() && function.count.get() == 0 ? null : function;
    });
  }

  /** Counts a replica after its first state was published. Returns true if it is the function's first. */
  public boolean created(ObjectReplicas object, CrdtHandle replica) {
    boolean isFirst = object.function().count.getAndIncrement() == 0;
    announce(object, replica);
    return isFirst;
  }

  private void announce(ObjectReplicas object, CrdtHandle replica) {
    object.function().digests.note(replica.key());
    names.add(replica.key());
    watches.came(replica);
  }

  /** Removes a written replica. Returns true if it was the function's last. */
  public boolean drop(ObjectReplicas object, CrdtHandle replica) {
    object.remove(replica);
    object.function().digests.note(replica.key());
    if (replica.namesakes().stream().noneMatch(each -> !each.equals(replica) && isWritten(each))) {
      names.remove(replica.key());
    }
    return object.function().count.decrementAndGet() == 0;
  }

  /**
   * Removes a replica from memory and keeps it on disk. Returns false if it has to stay.
   *
   * @param fetchedInEra the {@link #era} of its last initial fetch
   */
  public boolean evict(
      ObjectReplicas object, CrdtHandle replica, Durability disk, int fetchedInEra) {
    FunctionReplicas function = object.function();
    if (!replica.namesakes().isEmpty()
        || !replica.mayLeave()
        || !function.evicted.put(replica, disk, fetchedInEra)) {
      return false;
    }
    object.remove(replica);
    function.digests.note(replica.key());
    function.nextEvictedExpiryMs.accumulateAndGet(replica.published().nextMs(), Math::min);
    return true;
  }

  /** Returns true if a replica of any type under the name is evicted. Does not read the disk. */
  public boolean hasEvicted(ObjectReplicas object, String name) {
    EvictedReplicas evicted = object.function().evicted;
    return !evicted.isEmpty() && evicted.hasName(object.key(), name);
  }

  /** Reads the evicted replicas under a name from disk. They stay evicted until {@link #loaded}. */
  public List<EvictedReplicas.Stored> readEvicted(
      ObjectReplicas object, String name, long steadyMs) {
    return object.function().evicted.read(object.key(), name, steadyMs);
  }

  /** Moves the replicas of one name from the evicted ones into memory. */
  public void loaded(ObjectReplicas object, List<? extends CrdtHandle> replicas) {
    replicas.forEach(object::add);
    for (CrdtHandle replica : replicas) {
      object.function().evicted.takeOut(replica.key());
      announce(object, replica);
    }
  }

  /**
   * Creates a watch, which starts with {@link Watch#beginAfter}.
   *
   * @param ready see {@link Watch}
   */
  public Watch watch(ObjectKey object, WatchedNames watched, Runnable ready) {
    return watches.open(object, watched, ready);
  }

  /** Ends all watches, because this table will not change again. */
  public void endWatches() {
    watches.endAll();
  }

  /** The engine loads a watch's replicas before it begins, and does not evict them while it lasts. */
  private Collection<CrdtHandle> watchedBy(Watch watch) {
    String name = watch.names().oneName();
    return (name.isEmpty() ? here(watch.object()) : here(watch.object(), name))
        .stream().filter(replica -> watch.names().contains(replica.key())).toList();
  }

  private @Nullable ObjectReplicas replicasOf(ObjectKey object) {
    FunctionReplicas function = functions.get(object.function());
    return function == null ? null : function.objects.get(object.objectId());
  }

  private static boolean isWritten(CrdtHandle replica) {
    return replica.published().version() > 0;
  }
}
