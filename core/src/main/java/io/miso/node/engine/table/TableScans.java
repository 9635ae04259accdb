package io.miso.node.engine.table;

import io.miso.node.engine.table.StoredReplicas.StoredObject;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ObjectPage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Iterates over the names of an object and the objects of a function, including evicted ones. The
 * memory that a scan needs does not depend on the number of evicted replicas. Every method may read
 * the disk. Thread-safe.
 */
public final class TableScans {
  private final CrdtTable table;

  TableScans(CrdtTable table) {
    this.table = table;
  }

  /** Returns an object's names in the order of their UTF-8 bytes, apart from those of evicted tombstones. Some may have no content. */
  public Iterator<String> names(ObjectKey object) {
    return new MergedCursor(
        "", namesInMemory(object), (from, limit) -> storedNames(object, from, limit));
  }

  /** Like {@link #names}, with those of evicted tombstones. */
  Iterator<String> allNames(ObjectKey object) {
    return table.countEvictedTombstones(object.function()) == 0
        ? names(object)
        : new MergedCursor(
            "", namesInMemory(object), (from, limit) -> allStoredNames(object, from, limit));
  }

  private List<String> allStoredNames(ObjectKey object, String from, int limit) {
    List<String> names = new ArrayList<>();
    for (String next = from;
        names.size() < limit;
        next = MergedCursor.after(names.get(names.size() - 1))) {
      List<StoredReplicas.Numbered> page =
          table.stored().numbers(object, next, limit - names.size());
      if (page.isEmpty()) {
        break;
      }
      page.stream().map(each -> each.key().name()).distinct().forEach(names::add);
    }
    return names;
  }

  List<String> namesInMemory(ObjectKey object) {
    List<String> inMemory = new ArrayList<>();
    table.forEachHere(object, replica -> inMemory.add(replica.key().name()));
    return inMemory;
  }

  /**
   * Visits the replicas in memory of at most {@code maxNames} names. They are in the order of their hashes, so they are a random sample.
   *
   * @return true if the object has no other replicas, in memory or evicted
   */
  public boolean sample(ObjectKey object, int maxNames, Consumer<CrdtHandle> visitor) {
    ObjectReplicas replicas = table.replicasOf(object);
    Iterator<CrdtHandle> names =
        replicas == null ? Collections.emptyIterator() : replicas.onePerName();
    for (int visited = 0; visited < maxNames && names.hasNext(); visited++) {
      CrdtHandle first = names.next();
      if (first.namesakes().isEmpty()) {
        visitor.accept(first);
      } else {
        table.here(object, first.key().name()).forEach(visitor);
      }
    }
    return !names.hasNext()
        && (table.evictedTypes(object.function()).isEmpty()
            || (replicas != null && replicas.knowsEvicted() && replicas.evicted() == 0));
  }

  /** Returns the first names that have a checkpoint, from a given one on. Some may be in memory, or dropped. */
  public List<String> storedNames(ObjectKey object, String from, int limit) {
    return table.evictedTypes(object.function()).isEmpty()
        ? List.of()
        : table.stored().names(object, from, limit);
  }

  /** Returns the first names of an object's evicted replicas that start with a prefix. */
  public List<String> evictedNames(ObjectKey object, String prefix, long max) {
    List<String> found = new ArrayList<>();
    Iterator<String> names =
        new MergedCursor(prefix, List.of(), (from, limit) -> storedNames(object, from, limit));
    while (found.size() < max && names.hasNext()) {
      String name = names.next();
      if (!name.startsWith(prefix)) {
        break;
      }
      if (table.here(object, name).isEmpty()) {
        found.add(name);
      }
    }
    return found;
  }

  /** Returns the keys under a name whose replicas pass a test. A damaged replica passes, because it exists. */
  public List<CrdtKey> keys(ObjectKey object, String name, Predicate<CrdtHandle> test) {
    try {
      return table.ofName(object, name).stream()
          .filter(test)
          .map(CrdtHandle::key)
          .toList();
    } catch (DamagedReplicaException damage) {
      return table.read(object, name).keys();
    }
  }

  /** Returns the key under which a name is listed, if there is one, followed by those of the values that it hides. A damaged name hides none. */
  List<CrdtKey> listedAndHidden(ObjectKey object, String name, long nowMs) {
    try {
      Optional<CrdtKey> evicted = liveOnDisk(object, name, nowMs);
      return evicted.isPresent()
          ? List.of(evicted.get())
          : table.ofName(object, name).stream()
              .sorted(Comparator.comparingInt(replica -> replica.key().type().number()))
              .dropWhile(replica -> !CrdtTable.isListed(replica, nowMs))
              .filter(replica -> CrdtTable.hasValue(replica, nowMs))
              .map(CrdtHandle::key)
              .toList();
    } catch (DamagedReplicaException damage) {
      return table.read(object, name).keys().stream().limit(1).toList();
    }
  }

  /** Spares a list the decoding of evicted states, which may be large. */
  private Optional<CrdtKey> liveOnDisk(ObjectKey object, String name, long nowMs) {
    if (!table.here(object, name).isEmpty() || !table.mayHaveStored(object)) {
      return Optional.empty();
    }
    // Before the read, because a replica stops being hidden as soon as its checkpoint is removed.
    ObjectReplicas replicas = table.replicasOf(object);
    return replicas != null && replicas.hidesAny()
        ? Optional.empty()
        : table.stored().liveKey(object, name, nowMs);
  }

  /**
   * Returns the keys of an object's replicas that pass a test, sorted by name and type.
   *
   * @throws LimitException if more than the maximum of them are evicted
   */
  public List<CrdtKey> keys(ObjectKey object, Predicate<CrdtHandle> test, long maxEvicted) {
    List<CrdtKey> keys = new ArrayList<>();
    long evicted = 0;
    for (Iterator<String> names = names(object); names.hasNext(); ) {
      String name = names.next();
      if (table.here(object, name).isEmpty() && ++evicted > maxEvicted) {
        throw new LimitException("cannot list more than " + maxEvicted
            + " evicted CRDTs at once, because the list would not fit into this node's heap; "
            + "read the names in pages, or raise -Xmx");
      }
      keys.addAll(keys(object, name, test));
    }
    keys.sort(Comparator.comparing(CrdtKey::name).thenComparing(CrdtKey::type));
    return keys;
  }

  /**
   * Visits the ids of a function's objects that contain a CRDT, with the number of their CRDTs, in
   * the order of their UTF-8 bytes and until the visitor returns false.
   *
   * @param after an id, or empty to start with the first object
   */
  public void objects(String function, String after, BiPredicate<String, Integer> visitor) {
    Map<String, Integer> storedCounts = new HashMap<>();
    Iterator<String> ids = new MergedCursor(
        after.isEmpty() ? "" : MergedCursor.after(after),
        table.objectsHere(function),
        (from, limit) -> {
          List<StoredObject> page = storedObjects(function, from, limit);
          storedCounts.clear();
          page.forEach(each -> storedCounts.put(each.objectId(), each.replicas()));
          return page.stream().map(StoredObject::objectId).toList();
        });
    while (ids.hasNext()) {
      String id = ids.next();
      int crdts = count(new ObjectKey(function, id), storedCounts.getOrDefault(id, 0));
      if (crdts > 0 && !visitor.test(id, crdts)) {
        return;
      }
    }
  }

  /** Returns one page of object ids. It examines {@code limit} objects, and selects them in one pass over the objects in memory. */
  public ObjectPage objectPage(String function, String prefix, String after, int limit) {
    String from =
        MergedCursor.ORDER.compare(after, prefix) < 0 ? prefix : MergedCursor.after(after);
    // Memory first, so that an object that is being evicted is in one of the two.
    NavigableMap<String, Integer> first = new TreeMap<>(MergedCursor.ORDER);
    for (String id : table.objectsHere(function)) {
      if (id.startsWith(prefix)
          && MergedCursor.ORDER.compare(id, from) >= 0
          && (first.size() <= limit || MergedCursor.ORDER.compare(id, first.lastKey()) < 0)) {
        first.put(id, 0);
        if (first.size() > limit + 1) {
          first.pollLastEntry();
        }
      }
    }
    for (StoredObject stored : storedObjects(function, from, limit + 1)) {
      if (stored.objectId().startsWith(prefix)) {
        first.put(stored.objectId(), stored.replicas());
      }
    }
    List<Map.Entry<String, Integer>> examined =
        first.entrySet().stream().limit(limit).toList();
    return new ObjectPage(
        examined.stream()
            .filter(each -> !new ObjectKey(function, each.getKey()).isIndexes())
            .filter(each -> count(new ObjectKey(function, each.getKey()), each.getValue()) > 0)
            .map(Map.Entry::getKey)
            .toList(),
        first.size() > limit ? Optional.of(examined.get(limit - 1).getKey()) : Optional.empty());
  }

  /** Returns the number of an object's CRDTs. */
  public int count(ObjectKey object) {
    return count(object, 0);
  }

  /** @param stored the object's indexed replicas; 0 if that number has not been read */
  private int count(ObjectKey object, int stored) {
    ObjectReplicas replicas = table.replicasOf(object);
    if (replicas != null && replicas.knowsEvicted()) {
      int[] crdts = {replicas.evicted()};
      replicas.forEach(replica -> crdts[0] += replica.hasContent() ? 1 : 0);
      return crdts[0];
    }
    return stored > 0 || table.evictedTypes(object.function()).isEmpty()
        ? stored
        : table.stored().count(object);
  }

  private List<StoredObject> storedObjects(String function, String from, int limit) {
    return table.evictedTypes(function).isEmpty()
        ? List.of()
        : table.stored().objects(function, from, limit);
  }

  /** Returns the names of some evicted replicas of a function, by object. */
  public Map<ObjectKey, List<String>> someEvicted(
      String function, Predicate<ObjectKey> objects, int max) {
    Map<ObjectKey, List<String>> found = new LinkedHashMap<>();
    Iterator<String> ids = objectIds(function, "", List.of());
    for (int left = max; left > 0 && ids.hasNext(); ) {
      ObjectKey object = new ObjectKey(function, ids.next());
      List<String> names = objects.test(object) ? evictedNames(object, "", left) : List.of();
      if (!names.isEmpty()) {
        found.put(object, names);
        left -= names.size();
      }
    }
    return found;
  }

  /** Returns the written replicas of some functions, by object and name. It skips damaged ones, which have no state. */
  public Iterator<CrdtHandle> replicas(Collection<String> functions) {
    return flatMap(
        functions.iterator(),
        function -> flatMap(
            objectIds(function, "", table.objectsHere(function)),
            id -> replicas(new ObjectKey(function, id))));
  }

  /** Returns the ids with a prefix of the given objects and of those that have indexed checkpoints. */
  Iterator<String> objectIds(String function, String prefix, List<String> inMemory) {
    return objectIds(function, prefix, prefix, inMemory);
  }

  /** Returns the ids with a prefix of a function's objects, from a given one on, in the order of their UTF-8 bytes. Some objects may have no content. */
  public Iterator<String> objectIdsFrom(String function, String prefix, String first) {
    return objectIds(
        function,
        prefix,
        MergedCursor.ORDER.compare(first, prefix) < 0 ? prefix : first,
        table.objectsHere(function).stream().filter(id -> id.startsWith(prefix)).toList());
  }

  private Iterator<String> objectIds(
      String function, String prefix, String first, List<String> inMemory) {
    return new MergedCursor(
        first,
        inMemory,
        (from, limit) -> storedObjects(function, from, limit).stream()
            .map(StoredObject::objectId)
            .takeWhile(id -> id.startsWith(prefix))
            .toList());
  }

  private Iterator<CrdtHandle> replicas(ObjectKey object) {
    return flatMap(allNames(object), name -> {
      try {
        return table.ofName(object, name).iterator();
      } catch (DamagedReplicaException damage) {
        return Collections.emptyIterator();
      }
    });
  }

  /** The iterator of a stream would read each inner iterator to its end. */
  private static <A, B> Iterator<B> flatMap(Iterator<A> outer, Function<A, Iterator<B>> expand) {
    return new Iterator<>() {
      private Iterator<B> inner = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        while (!inner.hasNext() && outer.hasNext()) {
          inner = expand.apply(outer.next());
        }
        return inner.hasNext();
      }

      @Override
      public B next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return inner.next();
      }
    };
  }
}
