package io.miso.node.storage;

import io.miso.crdt.Crdt;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.table.Unsaved.ToSave;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.storage.Records.Commit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The copies that a node holds under one id, as the storage has them. Thread-safe but for {@link #take} and {@link #written}, which the storage
 * calls one after the other.
 */
final class KeptLife implements Durability {
  /** A commit takes so many entries for the index, or such a part of those that wait: the more do, the more of them share a page. */
  private static final int FEW_ENTRIES = 256;

  private static final int PART_OF_ENTRIES = 32;

  /** When the node stops, nobody waits for a commit. */
  private static final int LAST_ENTRIES = 10_000;

  private final Storage storage;
  private final NodeId node;
  private final long number;
  private final Births births;
  private final long lastStamp;
  private final AtomicLong stamp;
  private final Queue<CrdtHandle> changed = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unsaved = new AtomicInteger();
  private final Queue<CrdtHandle> dropped = new ConcurrentLinkedQueue<>();
  private final Map<CrdtHandle, CopyRecords> records = new HashMap<>();

  /** The numbers of copies that left memory and stand under several, by the first of them. */
  private final Map<Long, List<Long>> aside = new HashMap<>();

  /** For the index, of records whose copies left memory and that were not written since. */
  private final NavigableMap<Long, byte[]> entries = new TreeMap<>();

  /** The number of the last of them that was taken. */
  private long reached;

  private int fewestEntries = FEW_ENTRIES;
  private boolean anyAside;
  private boolean ending;

  /** What was taken of one copy. */
  private record Part(CrdtHandle handle, ToSave what) {}

  private List<Part> taken = List.of();
  private List<CrdtHandle> takenDropped = List.of();
  private Map<Long, byte[]> takenEntries = Map.of();
  private Map<CrdtHandle, CopyRecords> next = Map.of();

  /** Of records that no copy has: another process wrote them, in a life that was over. */
  private final Set<Long> left;

  private volatile boolean over;

  KeptLife(
      Storage storage,
      NodeId node,
      long number,
      Births births,
      long lastStamp,
      Collection<Long> left) {
    this.storage = storage;
    this.node = node;
    this.left = Set.copyOf(left);
    this.number = number;
    this.births = births;
    this.lastStamp = lastStamp;
    this.stamp = new AtomicLong(lastStamp);
  }

  NodeId node() {
    return node;
  }

  /** Nothing of it is needed any more; the next commit removes it. */
  void end() {
    over = true;
    storage.commitSoon();
  }

  long number() {
    return number;
  }

  Births births() {
    return births;
  }

  /** The highest that was given out. */
  long stamp() {
    return stamp.get();
  }

  /** Whether no replica id and no time stamp was given out since the node was written with these. */
  boolean isAt(Births.Given given, long stamp) {
    return births.isAt(given) && stamp() == stamp;
  }

  /** A copy was read from records, and is this one from now on. */
  void loaded(CrdtHandle handle, CopyRecords from) {
    synchronized (records) {
      records.put(handle, from);
    }
  }

  @Override
  public boolean keeps() {
    return true;
  }

  /**
   * Copies are on disk alone from the start on.
   *
   * @param parts the numbers of those that have several, by the first
   */
  void hasAside(Map<Long, List<Long>> parts) {
    aside.putAll(parts);
    parts.clear();
    anyAside = true;
  }

  @Override
  public long leave(CrdtHandle handle) {
    synchronized (records) {
      CopyRecords where = records.get(handle);
      if (where == null || over || !storage.hasRecords()) {
        return 0;
      }
      records.remove(handle);
      anyAside = true;
      long place = where.numbers().get(0);
      if (where.numbers().size() > 1) {
        aside.put(place, where.numbers());
      }
      if (!where.areIndexed()) {
        index(handle, where);
        storage.commitSoon();
      }
      return place;
    }
  }

  private void index(CrdtHandle handle, CopyRecords where) {
    Crdt<?> state = handle.durable().state();
    long first = where.numbers().get(0);
    for (long part : where.numbers()) {
      entries.put(
          part, IndexEntry.of(handle.key(), state, number, part != first).bytes());
    }
  }

  /** The copies in memory that have no entries, in the order of the index. */
  Iterator<CrdtHandle> unindexed() {
    synchronized (records) {
      return records.entrySet().stream()
          .filter(copy -> !copy.getValue().areIndexed())
          .sorted(Comparator.comparing(copy -> copy.getValue().numbers().get(0)))
          .map(Map.Entry::getKey)
          .toList()
          .iterator();
    }
  }

  /** The node stops, so the next of these copies get entries as though they left memory; answers whether a commit has any to write. */
  boolean indexSome(Iterator<CrdtHandle> copies) {
    synchronized (records) {
      fewestEntries = LAST_ENTRIES;
      while (entries.size() < LAST_ENTRIES && copies.hasNext() && storage.hasRecords()) {
        CrdtHandle handle = copies.next();
        CopyRecords where = records.get(handle);
        if (where != null && handle.mayLeave()) {
          index(handle, where);
        }
      }
      return !entries.isEmpty();
    }
  }

  @Override
  public @Nullable SavedCrdt read(long place) {
    List<Long> parts;
    synchronized (records) {
      parts = aside.getOrDefault(place, List.of(place));
    }
    DiskContent.Copy copy = new DiskContent.Copy();
    CrdtKey key = null;
    for (long number : parts) {
      byte[] record = storage.record(number);
      if (record == null) {
        return null;
      }
      Records.OfCrdt crdt = Records.crdt(number, record);
      copy.add(number, crdt);
      key = crdt.key();
    }
    return new SavedCrdt(
        Objects.requireNonNull(key), copy.state(), copy.replica(), List.of(), handle -> {
          synchronized (records) {
            aside.remove(place);
            records.put(handle, copy.records(true));
          }
        });
  }

  @Override
  public boolean isStrict() {
    return storage.isStrict();
  }

  @Override
  public void changed(CrdtHandle handle) {
    unsaved.incrementAndGet();
    changed.add(handle);
    storage.commitSoon();
  }

  @Override
  public int unsaved() {
    return unsaved.get();
  }

  @Override
  public void dropped(CrdtHandle handle) {
    dropped.add(handle);
    storage.commitSoon();
  }

  @Override
  public void whenSaved(Runnable action) {
    storage.whenSaved(action);
  }

  @Override
  public void whenSafe(Consumer<Boolean> action) {
    storage.whenSafe(action);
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
  public long lastStamp() {
    return lastStamp;
  }

  /** It is on disk with whatever has it. */
  @Override
  public long reserve(long next) {
    return stamp.accumulateAndGet(next, Math::max);
  }

  /** Takes what changed; no batch is decided meanwhile. */
  void take() {
    ending = over;
    Set<CrdtHandle> once = new LinkedHashSet<>();
    for (CrdtHandle handle = changed.poll(); handle != null; handle = changed.poll()) {
      if (!once.add(handle)) {
        unsaved.decrementAndGet();
      }
    }
    taken = new ArrayList<>(once.size());
    once.forEach(handle -> taken.add(new Part(handle, handle.takeUnsaved())));
    takenDropped = new ArrayList<>();
    for (CrdtHandle handle = dropped.poll(); handle != null; handle = dropped.poll()) {
      takenDropped.add(handle);
    }
    takeEntries();
  }

  /** Before the node's own record is made, which has to say that the sessions are over whose results an entry hides. */
  private void takeEntries() {
    takenEntries = new HashMap<>();
    synchronized (records) {
      int most = Math.max(fewestEntries, entries.size() / PART_OF_ENTRIES);
      while (takenEntries.size() < most && !entries.isEmpty()) {
        reached = Objects.requireNonNullElse(entries.higherKey(reached), entries.firstKey());
        takenEntries.put(reached, entries.remove(reached));
      }
      if (!entries.isEmpty()) {
        storage.commitSoon();
      }
    }
  }

  /** Puts what was taken into a commit. */
  void into(Commit commit) throws IOException {
    next = new HashMap<>();
    commit.entries().putAll(takenEntries);
    // Encoding takes long, and an event loop that evicts a replica needs the lock.
    for (Part part : taken) {
      Crdt<?> state = part.what().state();
      if (state != null) {
        CopyRecords.Step step = step(part, state, commit.nextNumber());
        next.put(part.handle(), step.after());
        commit.write(
            step.number(),
            Records.encode(new Records.OfCrdt(
                part.handle().key(),
                step.state(),
                part.what().replica(),
                number,
                sessionsOf(part))));
        commit.remove(step.removed());
      }
    }
    synchronized (records) {
      for (CrdtHandle handle : takenDropped) {
        commit.remove(recordsOf(handle).numbers());
        next.put(handle, CopyRecords.NONE);
      }
      if (ending) {
        commit.remove(left);
        if (anyAside) {
          commit.remove(storage.numbersOf(number));
        }
        records.values().forEach(each -> commit.remove(each.numbers()));
        next.values().forEach(each -> commit.remove(each.numbers()));
      }
      commit.written().keySet().forEach(entries::remove);
      commit.removed().forEach(entries::remove);
    }
  }

  /** Where functions are told of what is not on disk, no session goes on after a restart. */
  private List<SessionRecords.Saved> sessionsOf(Part part) {
    SessionRecords sessions = part.handle().sessions();
    return isStrict() && sessions != null ? sessions.upTo(part.what().recorded()) : List.of();
  }

  private CopyRecords.Step step(Part part, Crdt<?> state, long nextNumber) {
    CopyRecords now = recordsOf(part.handle());
    return part.what().isWhole()
        ? now.whole(state, nextNumber)
        : now.changed(state, part.what().published().state(), nextNumber);
  }

  private CopyRecords recordsOf(CrdtHandle handle) {
    CopyRecords changing = next.get(handle);
    if (changing != null) {
      return changing;
    }
    synchronized (records) {
      return records.getOrDefault(handle, CopyRecords.NONE);
    }
  }

  /** The commit is on disk; answers whether this life is over, and nothing of it is left. */
  boolean written() {
    synchronized (records) {
      next.forEach((handle, after) -> {
        if (after.numbers().isEmpty()) {
          records.remove(handle);
        } else {
          records.put(handle, after);
        }
      });
    }
    taken.forEach(part -> part.handle().saved(part.what().published()));
    unsaved.addAndGet(-taken.size());
    forget();
    return ending;
  }

  /** The commit failed: everything is to be taken again. */
  void notWritten() {
    for (Part part : taken) {
      part.handle().notSaved();
      changed.add(part.handle());
    }
    dropped.addAll(takenDropped);
    synchronized (records) {
      takenEntries.forEach(entries::putIfAbsent);
    }
    forget();
  }

  private void forget() {
    taken = List.of();
    takenDropped = List.of();
    takenEntries = Map.of();
    next = Map.of();
  }

  /**
   * Under which numbers one copy is on disk: the whole state under the first, and what changed since under the others. What changed lately is
   * joined, and written anew under its number, until it is worth a record of its own: so there are few, and each commit writes little.
   *
   * @param changedWeight of all that changed since the whole state was written
   * @param last what the last record has; null where no more is to be joined to it
   * @param areIndexed whether all have their entries in the index, or are about to
   */
  record CopyRecords(
      List<Long> numbers, long changedWeight, @Nullable Crdt<?> last, boolean areIndexed) {

    /** The {@link Crdt#weight} of changes in one record. */
    private static final long MOST_JOINED = 4 * 1024;

    /**
     * One record to write, and others to remove.
     *
     * @param after what is on disk then
     */
    record Step(long number, Crdt<?> state, List<Long> removed, CopyRecords after) {}

    /** Nothing. */
    static final CopyRecords NONE = new CopyRecords(List.of(), 0, null, false);

    /** Writes the whole state. */
    Step whole(Crdt<?> state, long next) {
      long number = numbers.isEmpty() ? next : numbers.get(0);
      List<Long> removed = numbers.isEmpty() ? List.of() : numbers.subList(1, numbers.size());
      return new Step(number, state, removed, new CopyRecords(List.of(number), 0, null, false));
    }

    /**
     * Writes what changed, or the whole state where the changes together are as large.
     *
     * @param whole what the changes lead to
     */
    Step changed(Crdt<?> delta, Crdt<?> whole, long next) {
      long weight = changedWeight + delta.weight();
      if (numbers.isEmpty() || weight > whole.weight()) {
        return whole(whole, next);
      }
      Crdt<?> before = last;
      Crdt<?> joined = before == null ? delta : Crdt.join(before, delta);
      boolean isFull = joined.weight() > MOST_JOINED;
      List<Long> all = numbers;
      if (before == null) {
        all = new ArrayList<>(numbers);
        all.add(next);
      }
      return new Step(
          all.get(all.size() - 1),
          joined,
          List.of(),
          new CopyRecords(all, weight, isFull ? null : joined, false));
    }
  }
}
