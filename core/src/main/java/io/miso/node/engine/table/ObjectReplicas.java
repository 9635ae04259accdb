package io.miso.node.engine.table;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The replicas of one object that are in memory, by name. Any thread reads; only the object's event loop writes. */
public final class ObjectReplicas extends Named {
  private final ObjectKey key;
  private final CrdtHandle.Owner owner;
  private final FunctionReplicas function;

  /**
   * One replica of each name; the others are its {@link CrdtHandle#namesakes}. This is null or the replica itself until the object has two names, and a
   * {@link NameTable} from then on.
   */
  private volatile @Nullable Object byName;

  /** The number of evicted replicas with content; negative until it has been read from disk. No replica is in memory before that. */
  private volatile int evicted;

  /** The dropped replicas whose checkpoints may still be on disk, each with its number of drops; null if there are none. */
  private volatile @Nullable Map<CrdtKey, Integer> hidden;

  ObjectReplicas(
      ObjectKey key, CrdtHandle.Owner owner, FunctionReplicas function, boolean mayHaveEvicted) {
    super(NameTable.hashOfId(key.objectId()));
    this.key = key;
    this.owner = owner;
    this.function = function;
    this.evicted = mayHaveEvicted ? -1 : 0;
  }

  /** Returns false if the number of evicted replicas has yet to be read from disk. */
  public boolean knowsEvicted() {
    return evicted >= 0;
  }

  /** Returns the number of evicted replicas with content, or a negative number if it is not known. */
  public int evicted() {
    return evicted;
  }

  public void setEvicted(int count) {
    evicted = count;
  }

  /** Makes readers ignore the checkpoint of a replica that is being dropped, until {@link #unhide}. */
  public void hide(CrdtKey crdt) {
    Map<CrdtKey, Integer> all = hidden == null ? new ConcurrentHashMap<>() : hidden;
    all.merge(crdt, 1, Integer::sum);
    hidden = all;
  }

  public void unhide(CrdtKey crdt) {
    Map<CrdtKey, Integer> all = requireNonNull(hidden);
    all.computeIfPresent(crdt, (same, drops) -> drops == 1 ? null : drops - 1);
    if (all.isEmpty()) {
      hidden = null;
    }
  }

  public boolean isHidden(CrdtKey crdt) {
    Map<CrdtKey, Integer> all = hidden;
    return all != null && all.containsKey(crdt);
  }

  public boolean hidesAny() {
    return hidden != null;
  }

  public ObjectKey key() {
    return key;
  }

  public CrdtHandle.Owner owner() {
    return owner;
  }

  @Override
  boolean hasName(String id) {
    return key.objectId().equals(id);
  }

  public FunctionReplicas function() {
    return function;
  }

  /** Only the object's event loop may call this. */
  public boolean isEmpty() {
    return names() == 0;
  }

  /** Returns the number of names in memory. Only the object's event loop may call this. */
  public int names() {
    return byName instanceof NameTable<?> table ? table.size() : byName == null ? 0 : 1;
  }

  /** Returns a replica of any type under the name. */
  public @Nullable CrdtHandle any(String name) {
    return byName instanceof CrdtHandle only ? ifNamed(only, name) : any(name, hash(name));
  }

  /** Like {@link #any(String)}, for a caller that has the {@link #hash(String)}. */
  public @Nullable CrdtHandle any(String name, int hash) {
    Object now = byName;
    return now instanceof NameTable ? table(now).get(name, hash) : ifNamed((CrdtHandle) now, name);
  }

  private static @Nullable CrdtHandle ifNamed(@Nullable CrdtHandle replica, String name) {
    return replica != null && replica.hasName(name) ? replica : null;
  }

  @SuppressWarnings("unchecked") // the field has no other kind of table
  private static NameTable<CrdtHandle> table(Object byName) {
    return (NameTable<CrdtHandle>) byName;
  }

  /** Returns the {@code hashCode} of the replicas under a name. */
  public int hash(String name) {
    return NameTable.hash(hashCode(), name);
  }

  /** Returns the {@code hashCode} of the replicas under a key's name. */
  public static int hash(CrdtKey crdt) {
    return NameTable.hash(crdt.object(), crdt.name());
  }

  public @Nullable CrdtHandle get(String name, CrdtType type) {
    return ofType(any(name), type);
  }

  /** Like {@link #get(String, CrdtType)}, for a caller that has the {@link #hash}. */
  public @Nullable CrdtHandle get(String name, CrdtType type, int hash) {
    return ofType(any(name, hash), type);
  }

  private static @Nullable CrdtHandle ofType(@Nullable CrdtHandle first, CrdtType type) {
    if (first == null || first.type() == type) {
      return first;
    }
    for (CrdtHandle each : first.namesakes()) {
      if (each.type() == type) {
        return each;
      }
    }
    return null;
  }

  /** Returns the replicas of all types under the name, by type number. */
  public List<CrdtHandle> ofName(String name) {
    return withNamesakes(any(name));
  }

  /** Returns one replica of each name. The iterator tolerates changes, and may return replicas that were removed meanwhile. */
  public Iterator<CrdtHandle> onePerName() {
    Object now = byName;
    if (now == null) {
      return Collections.emptyIterator();
    }
    return now instanceof CrdtHandle only
        ? List.of(only).iterator()
        : table(now).iterator();
  }

  public void forEach(Consumer<? super CrdtHandle> action) {
    for (Iterator<CrdtHandle> all = onePerName(); all.hasNext(); ) {
      CrdtHandle first = all.next();
      if (first.namesakes().isEmpty()) {
        action.accept(first);
      } else {
        withNamesakes(first).forEach(action);
      }
    }
  }

  /** Adds a replica whose name and type are not present. It is not counted until {@link CrdtTable#created}. */
  public void add(CrdtHandle replica) {
    function().note(replica);
    CrdtHandle first = any(replica.key().name(), replica.hashCode());
    if (first == null) {
      addName(replica);
    } else {
      List<CrdtHandle> all = new ArrayList<>(withNamesakes(first));
      all.add(replica);
      link(all);
    }
  }

  /** Adds the replicas of a name that is not present, so that a reader finds all of them or none. */
  void addAll(List<? extends CrdtHandle> namesakes) {
    if (namesakes.size() > 1) {
      link(List.copyOf(namesakes));
    }
    addName(namesakes.get(0));
  }

  private void addName(CrdtHandle replica) {
    Object now = byName;
    if (now == null) {
      byName = replica;
    } else if (now instanceof CrdtHandle first) {
      NameTable<CrdtHandle> both = new NameTable<>();
      both.add(first);
      both.add(replica);
      byName = both;
    } else {
      table(now).add(replica);
    }
  }

  /** See {@link NameTable#replace}. */
  private void replaceEntry(CrdtHandle replica, @Nullable CrdtHandle successor) {
    Object now = byName;
    if (now instanceof NameTable) {
      table(now).replace(replica, successor);
    } else if (replica.equals(now)) {
      byName = successor;
    }
  }

  /** Replaces the only replica of a name, so that a reader finds one of the two. */
  public void replace(CrdtHandle replica, CrdtHandle successor) {
    assert replica.namesakes().isEmpty() : replica.key() + " has namesakes";
    replaceEntry(replica, successor);
  }

  public void remove(CrdtHandle replica) {
    List<CrdtHandle> others = new ArrayList<>(replica.namesakes());
    others.remove(replica);
    if (others.isEmpty()) {
      replaceEntry(replica, null);
    } else {
      replaceEntry(replica, others.get(0));
      link(others);
    }
  }

  /** Makes the replicas of one name each other's namesakes. */
  static void link(List<CrdtHandle> replicas) {
    List<CrdtHandle> sorted = replicas.stream()
        .sorted(Comparator.comparingInt(replica -> replica.type().number()))
        .toList();
    sorted.forEach(replica -> replica.setNamesakes(sorted));
  }

  /** Returns {@link #ofName} for a result of {@link #any}. */
  public static List<CrdtHandle> withNamesakes(@Nullable CrdtHandle replica) {
    if (replica == null) {
      return List.of();
    }
    List<CrdtHandle> all = replica.namesakes();
    return all.isEmpty() ? List.of(replica) : all;
  }
}
