package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A map in which each value behaves as a {@link CountingRegister}. A write wins over a concurrent removal of its key. Access to one key takes
 * O(log n) time. This is the type of a Redis hash.
 *
 * <p>A key can have its own expiry time. Queries and mutators see the keys as of the time of {@link #at}.
 */
public final class CountingMap extends CellCrdt<CountingMap> {

  private static final CountingMap EMPTY = new CountingMap(
      Cells.empty(new CellLayout(true, slot -> null)),
      CausalContext.empty(),
      Deadlines.NONE,
      WriteTimes.NONE);

  /** A key and its value. */
  public record Entry(Value key, Value value) {}

  private CountingMap(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static CountingMap empty() {
    return EMPTY;
  }

  /** Returns the value of a key, or null if the key is absent. */
  public @Nullable Value get(Value key) {
    return store().get(key);
  }

  @Override
  public int size() {
    return store().keyCount();
  }

  /** Returns all entries. The entries of one replica are in the order in which it wrote them. */
  public List<Entry> entries() {
    store().dots().requireDecodable();
    List<Entry> entries = new ArrayList<>();
    store().forEachInDotOrder(slot -> {
      if (slot.isVisible()) {
        entries.add(entry(slot));
      }
    });
    return Collections.unmodifiableList(entries);
  }

  /** Returns the entry at a position in the order of {@link #scan}, for random sampling. */
  public Entry entryAt(int index) {
    return entry(store().slotOf(store().byHash().index().lives(index)));
  }

  /** Returns about {@code count} entries from a cursor on. */
  public ScanPage<Entry> scan(long cursor, int count) {
    return store().byHash().scan(cursor, count, cells -> entry(store().slotOf(cells)));
  }

  private static Entry entry(Slot slot) {
    return new Entry(slot.name(), slot.value());
  }

  /** See {@link CountingRegister#assign}. */
  public Mutation<CountingMap> put(ReplicaId replica, long clock, Value key, Value value) {
    return assignKey(replica, key, clock, value);
  }

  /** Like {@link #put}, but the key keeps its expiry time. */
  public Mutation<CountingMap> putKeepingExpiry(
      ReplicaId replica, long clock, long nowMs, Value key, Value value) {
    long expiryMs = expiryMs(key);
    Mutation<CountingMap> put = put(replica, clock, key, value);
    if (expiryMs == Deadlines.NEVER) {
      return put;
    }
    Mutation<CountingMap> expire = put.state().expire(replica, nowMs, key, expiryMs);
    return new Mutation<>(expire.state(), put.delta().join(expire.delta()));
  }

  /** Like {@link #increment(ReplicaId, long, Value, Value)} at an unknown time, which is before any expiry time. */
  public Mutation<CountingMap> increment(ReplicaId replica, Value key, Value amount) {
    return increment(replica, WriteTimes.UNKNOWN, key, amount);
  }

  /** See {@link CountingRegister#increment}. The key keeps its expiry time. The increment outlives one that is not after {@code nowMs}. */
  public Mutation<CountingMap> increment(ReplicaId replica, long nowMs, Value key, Value amount) {
    return incrementKey(replica, nowMs, key, amount);
  }

  /** Returns the expiry time of a key, or {@link Deadlines#NEVER} if it has none or is absent. */
  public long expiryMs(Value key) {
    Slot slot = store().hasExpiringFields() ? store().slot(key) : null;
    return slot == null || slot.isExpired() || !slot.isVisible()
        ? Deadlines.NEVER
        : SlotExpiry.of(slot).timeMs();
  }

  /** Returns true if a key is absent because it has expired, and has not been purged. */
  public boolean hasExpired(Value key) {
    Slot slot = store().slot(key);
    return slot != null && !slot.isVisible() && slot.expired(false).isVisible();
  }

  /**
   * Replaces the expiry time of a key, unless the key is absent. Of concurrent times, the latest wins. A concurrent assignment that wins does not get
   * this time, and a concurrently removed key stays removed.
   *
   * @param timeMs Unix time in milliseconds, at least 0; {@link Deadlines#NEVER} removes the expiry time
   */
  public Mutation<CountingMap> expire(ReplicaId replica, long nowMs, Value key, long timeMs) {
    return edit(replica).expire(key, nowMs, timeMs).finish();
  }

  /** Returns true if a key has or had an expiry time. */
  public boolean hasKeyExpiries() {
    return store().hasExpiringFields();
  }

  /** Returns this state as a replica has it that has never received the expiry times of its keys. */
  public CountingMap withoutKeyExpiries() {
    if (!hasKeyExpiries()) {
      return this;
    }
    List<Dot> expiries = new ArrayList<>();
    forEachLive((dot, cell) -> {
      if (cell.kind() == Cell.Kind.EXPIRY) {
        expiries.add(dot);
      }
    });
    CausalContext rest = context().minus(CausalContext.of(expiries));
    return withContent(store().within(rest), rest);
  }

  /** Returns the delta of the writes that a purge of an earlier state has removed. It omits those of forgotten replicas. */
  public CountingMap purgedSince(CountingMap earlier) {
    CountingMap changes;
    try {
      changes = changesSince(earlier);
    } catch (TooLargeException tooManyRuns) {
      // A purge cannot be refused. Only that of a writer's earlier lifetime can be so large.
      changes = StateChanges.inOrder(earlier, this);
    }
    return EMPTY.withContent(EMPTY.store(), changes.context().intersect(context()));
  }

  /** Returns true if one call of {@link #purged} would leave some of the keys that are due. It is internal. */
  public boolean hasPurgeBacklog(long nowMs) {
    return store().dots().expiries > Cells.MAX_PURGED_KEYS
        && store().schedule().dueBy(nowMs - Deadlines.RETENTION_MS).size() > Cells.MAX_PURGED_KEYS;
  }

  /** Removes the writes to a key that this state has seen. */
  public Mutation<CountingMap> remove(ReplicaId replica, Value key) {
    return edit(replica).remove(key).finish();
  }

  @Override
  boolean accepts(Cell cell) {
    return CellEdit.isAssignmentOrAmount(cell);
  }

  @Override
  boolean hasExpiringKeys() {
    return true;
  }

  @Override
  public CrdtType type() {
    return CrdtType.COUNTING_MAP;
  }

  @Override
  CountingMap self() {
    return this;
  }

  @Override
  CountingMap create(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new CountingMap(store, context, deadlines, times);
  }
}
