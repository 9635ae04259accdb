package io.miso.node.engine.table;

import io.miso.node.engine.table.StoredReplicas.Numbered;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyNames;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.Prefixes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the replicas whose last change has a higher number than a given one, object by object, in memory and then on disk. It finds each replica that has such a
 * number when the cursor is created, unless that is dropped, and may find some twice. It reads the disk only if such a replica has been evicted. Not thread-safe.
 */
public final class ChangeCursor {
  /** The checkpoints that one step examines. */
  private static final int DISK_PAGE = 1_000;

  /** Examining a checkpoint costs as much as examining this many replicas in memory. */
  private static final int DISK_COST = 20;

  /** Allows for an event loop that was loading a replica when the cursor was created. */
  private static final long LOAD_MS = 1_000;

  /**
   * The replicas to find.
   *
   * @param above a number, or {@link ChangeNumbers#NONE} for all replicas
   * @param onlyTombstones true if the caller needs no replicas with content; it still gets some
   */
  public record Selection(long above, boolean onlyTombstones) {}

  private final CrdtTable table;
  private final String function;
  private final Prefixes prefixes;
  private final Selection selection;
  private final long createdMs;

  /** Each supplies object ids when its turn comes. */
  private final Deque<Supplier<Iterator<String>>> sources = new ArrayDeque<>();

  private final Deque<CrdtKey> found = new ArrayDeque<>();
  private Iterator<String> objectIds = Collections.emptyIterator();
  private Iterator<CrdtHandle> names = Collections.emptyIterator();
  private boolean readsMemory = true;
  private boolean findsUnsharedTombstones;

  /** The object whose checkpoints are read next; null if there is none. */
  private @Nullable ObjectKey object;

  /** The prefixes of the names that are still to be read from its checkpoints. */
  private final Deque<String> storedRanges = new ArrayDeque<>();

  private String nextStoredName = "";
  private long examined;

  private ChangeCursor(
      CrdtTable table, String function, Prefixes prefixes, Selection selection, long nowMs) {
    this.table = table;
    this.function = function;
    this.prefixes = prefixes;
    this.selection = selection;
    this.createdMs = nowMs;
  }

  /** Returns a cursor over the objects and keys that have one of the prefixes. */
  public static ChangeCursor of(
      CrdtTable table, String function, Prefixes prefixes, Selection selection, long nowMs) {
    ChangeCursor cursor = new ChangeCursor(table, function, prefixes, selection, nowMs);
    if (cursor.isAnySelected()) {
      prefixes.objects().forEach(prefix -> cursor.sources.add(() -> cursor.objectsWith(prefix)));
      cursor.objectIds = IntStream.range(0, ObjectKey.DATABASES)
          .mapToObj(index -> ObjectKey.database(function, index))
          .filter(database -> !prefixes.keysIn(database).isEmpty())
          .map(ObjectKey::objectId)
          .iterator();
    }
    return cursor;
  }

  /** Returns a cursor over every replica of a function, for an exact copy. */
  public static ChangeCursor ofAll(CrdtTable table, String function, long nowMs) {
    return ofAll(table, function, Prefixes.ALL, ChangeNumbers.NONE, nowMs);
  }

  /** Returns a cursor that also finds the tombstones that no peer needs. */
  public static ChangeCursor ofAll(
      CrdtTable table, String function, Prefixes prefixes, long above, long nowMs) {
    ChangeCursor cursor = of(table, function, prefixes, new Selection(above, false), nowMs);
    cursor.findsUnsharedTombstones = true;
    return cursor;
  }

  /** Returns a cursor over the part of one object that has one of the prefixes. */
  public static ChangeCursor of(
      CrdtTable table, ObjectKey object, Prefixes prefixes, long above, long nowMs) {
    ChangeCursor cursor =
        new ChangeCursor(table, object.function(), prefixes, new Selection(above, false), nowMs);
    cursor.objectIds = List.of(object.objectId()).iterator();
    return cursor;
  }

  /** Returns a cursor over the evicted replicas of one object, for a caller that has just read those in memory. */
  public static ChangeCursor ofEvicted(
      CrdtTable table, ObjectKey object, Prefixes prefixes, long above, long nowMs) {
    ChangeCursor cursor = of(table, object, prefixes, above, nowMs);
    cursor.readsMemory = false;
    return cursor;
  }

  private boolean isAnySelected() {
    LastNumbers last = table.lastNumbers(function);
    return (selection.onlyTombstones() ? last.ofTombstones() : last.ofChanges())
        > selection.above();
  }

  private boolean isAnyEvicted() {
    return table.lastNumbers(function).ofEvicted() > selection.above();
  }

  private Iterator<String> objectsWith(String prefix) {
    List<String> inMemory = objectsInMemory(prefix);
    if (!isAnyEvicted()) {
      return inMemory.iterator();
    }
    // An object that is loaded meanwhile may leave the index before the cursor reaches it.
    sources.addFirst(() -> {
      Set<String> listed = new HashSet<>(inMemory);
      return objectsInMemory(prefix).stream().filter(id -> !listed.contains(id)).iterator();
    });
    return table.scans().objectIds(function, prefix, inMemory);
  }

  private List<String> objectsInMemory(String prefix) {
    return table.objectsHere(function).stream()
        .filter(id -> Prefixes.covers(prefix, id))
        .toList();
  }

  /** Returns the number of replicas and checkpoints examined so far. */
  public long examined() {
    return examined;
  }

  public boolean isDone() {
    return found.isEmpty() && !hasUnexamined();
  }

  private boolean hasUnexamined() {
    return names.hasNext() || object != null || objectIds.hasNext() || !sources.isEmpty();
  }

  /**
   * Returns the next keys. There may be none although the cursor is not done.
   *
   * @param maxWork about this many replicas in memory are examined
   */
  public List<CrdtKey> next(int maxKeys, int maxWork) {
    for (int work = 0; work < maxWork && found.size() < maxKeys && hasUnexamined(); ) {
      work += step();
    }
    List<CrdtKey> keys = new ArrayList<>();
    while (keys.size() < maxKeys && !found.isEmpty()) {
      keys.add(found.remove());
    }
    return keys;
  }

  /** Returns the work done. */
  private int step() {
    if (names.hasNext()) {
      CrdtHandle any = names.next();
      (any.namesakes().isEmpty() ? List.of(any) : any.namesakes()).forEach(this::examine);
    } else if (object != null) {
      return 1 + DISK_COST * readCheckpoints(object);
    } else if (objectIds.hasNext()) {
      open(new ObjectKey(function, objectIds.next()));
    } else {
      objectIds = sources.remove().get();
    }
    return 1;
  }

  private void open(ObjectKey next) {
    if (prefixes.matches(next, "")) {
      object = next;
      for (String prefix : prefixes.keysIn(next)) {
        storedRanges.add(prefix);
        storedRanges.add(KeyNames.escaped(prefix.getBytes(StandardCharsets.UTF_8)));
      }
      if (storedRanges.isEmpty()) {
        storedRanges.add("");
      }
      nextStoredName = storedRanges.element();
      ObjectReplicas replicas = readsMemory ? table.replicasOf(next) : null;
      names = replicas == null ? Collections.emptyIterator() : replicas.onePerName();
    }
  }

  private void examine(CrdtHandle replica) {
    examined++;
    if (replica.number() > selection.above()
        && !(selection.onlyTombstones() && replica.durable().isLive())
        && (findsUnsharedTombstones || !replica.isOnlyHere())
        && prefixes.matches(replica.key())) {
      found.add(replica.key());
    }
  }

  /** Reads a page, and returns its size. */
  private int readCheckpoints(ObjectKey current) {
    List<Numbered> read =
        isAnyEvicted() ? table.stored().numbers(current, nextStoredName, DISK_PAGE) : List.of();
    List<Numbered> page = read.stream()
        .takeWhile(each -> each.key().name().startsWith(storedRanges.element()))
        .toList();
    for (Numbered each : page) {
      if (!wasInMemory(each.key()) && prefixes.matches(each.key())) {
        examined++;
        CrdtHandle loaded = table.here(each.key());
        if (loaded != null) {
          examine(loaded);
        } else if (each.number() > selection.above()
            && !(selection.onlyTombstones() && each.isLive())) {
          found.add(each.key());
        }
      }
    }
    if (page.size() >= DISK_PAGE) {
      nextStoredName = MergedCursor.after(page.get(page.size() - 1).key().name());
    } else {
      storedRanges.remove();
      object = storedRanges.isEmpty() ? null : current;
      nextStoredName = storedRanges.isEmpty() ? "" : storedRanges.element();
    }
    return read.size();
  }

  /** Returns true if the replica has been in memory since before the cursor was created. A load counts as a change for {@link CrdtHandle#quietAtMs}. */
  private boolean wasInMemory(CrdtKey key) {
    CrdtHandle replica = table.here(key);
    return replica != null && replica.quietAtMs() < createdMs - LOAD_MS;
  }
}
