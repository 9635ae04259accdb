package io.miso.crdt;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A map in which each value behaves as a {@link CountingRegister}. A write wins over a concurrent removal of its key. Access to one key takes
 * O(log n) time. This is the type of a Redis hash.
 */
public final class CountingMap extends CellCrdt<CountingMap> {

  private static final CountingMap EMPTY =
      new CountingMap(Cells.EMPTY, CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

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
    return store().slots().stream()
        .filter(Slot::isVisible)
        .sorted(Comparator.comparing(slot -> slot.first().dot()))
        .map(CountingMap::entry)
        .toList();
  }

  /** Returns the entry at a position in the order of {@link #scan}, for random sampling. */
  public Entry entryAt(int index) {
    return entry(store().byHash().get(index));
  }

  /** Returns about {@code count} entries from a cursor on. */
  public ScanPage<Entry> scan(long cursor, int count) {
    return store().byHash().scan(cursor, count, CountingMap::entry);
  }

  private static Entry entry(Slot slot) {
    return new Entry(slot.name(), slot.value());
  }

  /** See {@link CountingRegister#assign}. */
  public Mutation<CountingMap> put(ReplicaId replica, long clock, Value key, Value value) {
    return assignKey(replica, key, clock, value);
  }

  /** See {@link CountingRegister#increment}. */
  public Mutation<CountingMap> increment(ReplicaId replica, Value key, Value amount) {
    return incrementKey(replica, key, amount);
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
