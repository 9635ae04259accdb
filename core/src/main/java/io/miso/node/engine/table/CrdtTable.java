package io.miso.node.engine.table;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.replica.NameSlot;
import io.miso.node.engine.watch.Watch;
import io.miso.node.engine.watch.Watches;
import io.miso.node.function.FunctionUse;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.WatchedNames;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.FunctionDigests;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The CRDTs of this node by key and by function, so that an operation finds its actor without passing through another. Thread-safe. */
public final class CrdtTable {
  /** A copy that is neither in memory nor on disk came back in between, and at most so often in succession. */
  private static final int MOST_LOOKS = 10;

  private final ConcurrentHashMap<CrdtKey, CrdtHandle> handles = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<String, FunctionCopies> byFunction = new ConcurrentHashMap<>();

  private final Watches watches = new Watches(this::watchedBy);

  /** For each function how often what is held of it may have grown old. */
  private final ConcurrentHashMap<String, Integer> eras = new ConcurrentHashMap<>();

  /** The copy as it is now; one that is on disk alone is read for this one look, and has no actor. */
  public @Nullable CrdtHandle get(CrdtKey key) {
    CrdtHandle here = handles.get(key);
    for (int looks = 0; here == null && looks < MOST_LOOKS; looks++) {
      FunctionCopies copies = byFunction.get(key.object().function());
      EvictedReplicas.Aside aside = copies == null ? null : copies.aside().get(key);
      if (aside == null) {
        return handles.get(key);
      }
      CrdtHandle read = aside.look();
      if (read != null) {
        return read.key().equals(key) ? read : null;
      }
      here = handles.get(key);
    }
    return here;
  }

  /** The copy where it is in memory, as each is that has an actor or was used lately. */
  public @Nullable CrdtHandle here(CrdtKey key) {
    return handles.get(key);
  }

  /** Whether the copy is on disk alone. */
  public boolean isEvicted(CrdtKey key) {
    FunctionCopies copies = byFunction.get(key.object().function());
    return copies != null && copies.aside().get(key) != null;
  }

  /** Changes when what is held of a function may grow old: what was known before of a copy on disk is to be asked for again. */
  public int era(String function) {
    return eras.getOrDefault(function, 0);
  }

  /** The function no longer runs here: a new {@link #era}. */
  public void unrestore(String function) {
    eras.merge(function, 1, Integer::sum);
  }

  /** Forgets the eras of all other functions, which must have neither objects nor data. */
  public void retainEras(Set<String> functions) {
    eras.keySet().retainAll(functions);
  }

  /**
   * Nobody uses a copy without an actor: it leaves memory, where all of it is on disk. Called by its object, which has it {@link #back}.
   *
   * @param then the era in which peers were asked about it
   */
  public boolean putAside(CrdtHandle handle, Durability durability, int then) {
    FunctionCopies copies = byFunction.get(handle.key().object().function());
    if (copies == null || !handle.mayLeave() || !copies.aside().put(handle, durability, then)) {
      return false;
    }
    handles.remove(handle.key(), handle);
    copies.remove(handle);
    copies.index().trim();
    return true;
  }

  /**
   * What of a function was on disk at the start, before anything else of it.
   *
   * @param version of all these copies
   */
  public void start(String function, EvictedReplicas aside, Durability disk, long version) {
    aside.startedWith(disk, version);
    byFunction.put(function, new FunctionCopies(aside, () -> era(function)));
  }

  /** Has copies under a name that are on disk alone in memory again, where there are some. Called by their object. */
  public List<CrdtHandle> back(ObjectKey object, String name, FunctionUse use, long nowMs) {
    FunctionCopies copies = byFunction.get(object.function());
    if (copies == null || copies.aside().count(object) == 0) {
      return List.of();
    }
    List<EvictedReplicas.Back> back = new ArrayList<>(1);
    NameSlot slot = new NameSlot();
    for (CrdtType type : CrdtType.values()) {
      EvictedReplicas.Back copy =
          copies.aside().back(new CrdtKey(object, name, type), slot, use, nowMs);
      if (copy != null) {
        back.add(copy);
      }
    }
    for (EvictedReplicas.Back each : back) {
      put(each.copy());
      copies.aside().takeOut(each.copy().key());
      each.loaded().accept(each.copy());
    }
    return back.stream().map(EvictedReplicas.Back::copy).toList();
  }

  public void put(CrdtHandle handle) {
    handles.put(handle.key(), handle);
    byFunction.compute(handle.key().object().function(), (function, known) -> {
      FunctionCopies copies =
          known == null ? new FunctionCopies(new EvictedReplicas(), () -> era(function)) : known;
      copies.put(handle);
      return copies;
    });
    watches.came(handle);
  }

  /** Less of a copy of the function is shown from then on. */
  public void expires(String function, long atMs) {
    FunctionCopies copies = atMs == Deadlines.NEVER ? null : byFunction.get(function);
    if (copies != null) {
      copies.expires(atMs);
    }
  }

  /** Copies of which some is over since they were looked at last: at most so many, the others are told the next time. */
  public List<CrdtKey> expired(long nowMs, int most) {
    List<CrdtKey> expired = new ArrayList<>();
    for (FunctionCopies copies : byFunction.values()) {
      copies.addExpired(nowMs, most, expired);
    }
    return expired;
  }

  /** The copy is no longer there. */
  public void remove(CrdtHandle handle) {
    handles.remove(handle.key(), handle);
    FunctionCopies rest =
        byFunction.computeIfPresent(handle.key().object().function(), (function, known) -> {
          known.remove(handle);
          return known.isEmpty() ? null : known;
        });
    if (rest != null) {
      rest.index().trim();
    }
  }

  /** Lets reads find a copy that nobody has written; it is none of those that the function has. */
  public void putUnwritten(CrdtHandle handle) {
    handles.put(handle.key(), handle);
  }

  public void removeUnwritten(CrdtHandle handle) {
    handles.remove(handle.key(), handle);
  }

  /** Returns true if this node has a replica with content, in memory or evicted. */
  public boolean hasContent(CrdtKey key) {
    @Nullable CrdtHandle handle = here(key);
    return handle == null ? isEvicted(key) : handle.hasContent();
  }

  /** Whether this node has state of the function. */
  public boolean has(String function) {
    return byFunction.containsKey(function);
  }

  /** Other nodes may get something of these from now on; see {@link CrdtHandle#share}. */
  public void share(Collection<CrdtKey> keys) {
    for (CrdtKey key : keys) {
      @Nullable CrdtHandle handle = here(key);
      if (handle != null) {
        handle.share();
      }
    }
  }

  /** How many copies there are of the function; costs the same however many they are. */
  public int count(String function) {
    FunctionCopies known = byFunction.get(function);
    return known == null ? 0 : known.count() + known.aside().count();
  }

  /** All copies of a function: those on disk alone are read for this one look. */
  public Collection<CrdtHandle> ofFunction(String function) {
    FunctionCopies known = byFunction.get(function);
    return known == null ? List.of() : all(known::all, known.aside()::all);
  }

  /** The copies of a function that are in memory. */
  public Collection<CrdtHandle> here(String function) {
    FunctionCopies known = byFunction.get(function);
    return known == null ? List.of() : known.all();
  }

  /** How many copies of each object of a function are on disk alone. */
  public Map<ObjectKey, Integer> aside(String function) {
    Map<ObjectKey, Integer> counts = new LinkedHashMap<>();
    FunctionCopies known = byFunction.get(function);
    if (known != null) {
      known.aside().counts(counts::put);
    }
    return counts;
  }

  /** How many copies of an object are on disk alone. */
  public int countEvicted(ObjectKey object) {
    FunctionCopies known = byFunction.get(object.function());
    return known == null ? 0 : known.aside().count(object);
  }

  /** The copies of an object that are on disk alone, as they are compared with peers. */
  public List<? extends DigestEntry> aside(ObjectKey object) {
    FunctionCopies known = byFunction.get(object.function());
    return known == null ? List.of() : known.aside().of(object);
  }

  /** Adds the copies of a function that are on disk alone, by their types. */
  public void countEvicted(String function, Map<CrdtType, Integer> counts) {
    FunctionCopies known = byFunction.get(function);
    if (known != null) {
      known.aside().countTypes(counts);
    }
  }

  /** Names of copies of an object that are on disk alone. */
  public List<String> evictedNames(ObjectKey object, int most) {
    return aside(object).stream()
        .limit(most)
        .flatMap(each -> each.copies().stream())
        .map(copy -> copy.key().name())
        .toList();
  }

  /** Copies in memory and on disk alone, each once, though some leave and come back meanwhile. */
  private static List<CrdtHandle> all(
      Supplier<Collection<CrdtHandle>> here, Supplier<List<? extends DigestEntry>> aside) {
    boolean mayComeBack = !aside.get().isEmpty();
    Map<CrdtKey, CrdtHandle> all = new LinkedHashMap<>();
    here.get().forEach(copy -> all.put(copy.key(), copy));
    for (DigestEntry each : aside.get()) {
      CrdtHandle copy = ((EvictedReplicas.Aside) each).look();
      if (copy != null) {
        all.putIfAbsent(copy.key(), copy);
      }
    }
    if (mayComeBack) {
      here.get().forEach(copy -> all.put(copy.key(), copy));
    }
    return new ArrayList<>(all.values());
  }

  /** What the function's copies are compared with those of peers by. Costs as much as changed since somebody asked last. */
  public FunctionDigests digests(String function) {
    FunctionCopies known = byFunction.get(function);
    return known == null ? FunctionDigests.empty() : known.index().look();
  }

  /** How many copies on disk alone will get their {@link #digests} only when a peer comes. */
  public long undigested() {
    return byFunction.values().stream()
        .filter(copies -> !copies.index().isMade())
        .mapToLong(copies -> copies.aside().count())
        .sum();
  }

  /** All copies of an object: those on disk alone are read for this one look. */
  public List<CrdtHandle> ofObject(ObjectKey object) {
    return all(() -> here(object), () -> aside(object));
  }

  /** The copies of an object that are in memory. */
  public List<CrdtHandle> here(ObjectKey object) {
    return here(object.function()).stream()
        .filter(handle -> handle.key().object().equals(object))
        .toList();
  }

  /** What is under a name, of whatever type. */
  public List<CrdtHandle> ofName(ObjectKey object, String name) {
    FunctionCopies known = byFunction.get(object.function());
    if (known == null) {
      return List.of();
    }
    return known.aside().count(object) == 0
        ? known.ofName(object, name)
        : Arrays.stream(CrdtType.values())
            .map(type -> get(new CrdtKey(object, name, type)))
            .filter(handle -> handle != null && handle.published().version() > 0)
            .toList();
  }

  /**
   * A watch of what is here; {@link Watch#beginAfter} begins it.
   *
   * @param ready see {@link Watch}
   */
  public Watch watch(ObjectKey object, WatchedNames names, Runnable ready) {
    return watches.open(object, names, ready);
  }

  /** Ends all watches: nothing changes here any more. */
  public void endWatches() {
    watches.endAll();
  }

  private Collection<CrdtHandle> watchedBy(Watch watch) {
    if (watch.names() instanceof WatchedNames.One one) {
      @Nullable CrdtHandle handle = get(new CrdtKey(watch.object(), one.name(), one.type()));
      return handle == null ? List.of() : List.of(handle);
    }
    return ofObject(watch.object()).stream()
        .filter(handle -> watch.names().contains(handle.key()))
        .toList();
  }

  /** Functions of which this node has state. */
  public Set<String> functions() {
    return new LinkedHashSet<>(byFunction.keySet());
  }
}
