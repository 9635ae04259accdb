package io.miso.crdt;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The store of a counter: an immutable table with one row per replica, in ascending order. For each direction, {@link #ADDED} and {@link #SUBTRACTED}, a row has
 * two columns: the total, and the part of it that deletions have removed. All cells are joined by maximum, so the store needs no context.
 *
 * <p>Invariants: {@code total >= removed} in each direction, and each row has a total above 0.
 */
abstract sealed class Tallies extends Store<Tallies> {

  /** A direction is the column of its total. The next column has the removed part. */
  static final int ADDED = 0;

  static final int SUBTRACTED = 2;

  static final Tallies EMPTY = new Table(new ReplicaId[0], new long[0], WriteTimes.NONE);

  private static final int COLUMNS = 4;
  private static final long ENTRY_WEIGHT = 34;

  private Tallies() {}

  abstract int rows();

  abstract ReplicaId replica(int row);

  /** Returns a negative number if the replica has no row. */
  abstract int rowOf(ReplicaId replica);

  abstract long cell(int row, int column);

  /** Returns the replicas of the rows. The caller must not modify the array. */
  abstract ReplicaId[] replicas();

  /** @throws IllegalArgumentException if a replica occurs twice in one direction */
  static Tallies of(Collection<CounterEntry> additions, Collection<CounterEntry> subtractions) {
    return of(additions, subtractions, WriteTimes.NONE);
  }

  private static Tallies of(
      Collection<CounterEntry> additions, Collection<CounterEntry> subtractions, WriteTimes times) {
    if (additions.size() == 1 && subtractions.isEmpty() && times.isEmpty()) {
      CounterEntry only = additions.iterator().next();
      return entry(ADDED, only.replica(), only.total(), only.removed());
    }
    SortedMap<ReplicaId, long[]> rows = new TreeMap<>();
    additions.forEach(entry -> put(rows, ADDED, entry));
    subtractions.forEach(entry -> put(rows, SUBTRACTED, entry));
    long[] cells = new long[COLUMNS * rows.size()];
    int next = 0;
    for (long[] row : rows.values()) {
      System.arraycopy(row, 0, cells, COLUMNS * next++, COLUMNS);
    }
    return of(rows.keySet().toArray(new ReplicaId[0]), cells, times);
  }

  private static void put(Map<ReplicaId, long[]> rows, int direction, CounterEntry entry) {
    long[] row = rows.computeIfAbsent(entry.replica(), replica -> new long[COLUMNS]);
    if (row[direction] > 0) {
      throw new IllegalArgumentException("two entries for " + entry.replica());
    }
    row[direction] = entry.total();
    row[direction + 1] = entry.removed();
  }

  private static Tallies of(ReplicaId[] replicas, long[] cells, WriteTimes times) {
    return replicas.length == 1 && times.isEmpty()
        ? new Row(replicas[0], cells[0], cells[1], cells[2], cells[3])
        : new Table(replicas, cells, times);
  }

  private long[] copyOfCells() {
    long[] cells = new long[COLUMNS * rows()];
    Arrays.setAll(cells, index -> cell(index / COLUMNS, index % COLUMNS));
    return cells;
  }

  /** Returns the replica if the table has one row, with nothing but additions. */
  @Nullable
  ReplicaId onlyAdder() {
    return null;
  }

  /** Returns 0 if the replica has no row. */
  private long cellOf(ReplicaId replica, int column) {
    int row = rowOf(replica);
    return row < 0 ? 0 : cell(row, column);
  }

  private long remaining(int row, int direction) {
    return cell(row, direction) - cell(row, direction + 1);
  }

  /** Returns the entries of one direction, sorted by replica. */
  List<CounterEntry> entries(int direction) {
    List<CounterEntry> entries = new ArrayList<>(rows());
    for (int row = 0; row < rows(); row++) {
      if (cell(row, direction) > 0) {
        entries.add(new CounterEntry(replica(row), cell(row, direction), cell(row, direction + 1)));
      }
    }
    return Collections.unmodifiableList(entries);
  }

  private List<CounterEntry> entries(int direction, Predicate<CounterEntry> test) {
    return entries(direction).stream().filter(test).toList();
  }

  /** Returns a table with only one replica's entry in one direction. */
  Tallies entry(int direction, ReplicaId replica) {
    int row = rowOf(replica);
    if (row < 0 || cell(row, direction) == 0) {
      return EMPTY;
    }
    return breadth() == 1 && lastWrites().isEmpty()
        ? this
        : entry(direction, replica, cell(row, direction), cell(row, direction + 1));
  }

  private static Tallies entry(int direction, ReplicaId replica, long total, long removed) {
    return direction == ADDED
        ? new Row(replica, total, removed, 0, 0)
        : new Row(replica, 0, 0, total, removed);
  }

  /**
   * Returns the delta of counting an amount: the replica's new entry in that direction.
   *
   * @throws IllegalArgumentException if the amount is not above 0
   * @throws ArithmeticException if the replica's total would not fit in 63 bits
   */
  Tallies counted(int direction, ReplicaId replica, long amount) {
    if (amount <= 0) {
      throw new IllegalArgumentException("amount must be above 0, not " + amount);
    }
    int row = rowOf(replica);
    long before = row < 0 ? 0 : cell(row, direction);
    if (amount > Long.MAX_VALUE - before) {
      throw new ArithmeticException("the amount would overflow the total of replica " + replica);
    }
    return entry(direction, replica, before + amount, row < 0 ? 0 : cell(row, direction + 1));
  }

  /** Returns one of the two instances if it contains the other. */
  @Override
  @SuppressWarnings("ReferenceEquality") // the same instance: the join added no time
  Tallies join(CausalContext mine, Tallies theirs, CausalContext theirContext, Changes changes) {
    if (this instanceof Row ours && theirs instanceof Row other && ours.rowOf(other.replica) == 0) {
      return ours.max(other);
    }
    WriteTimes times = lastWrites().join(theirs.lastWrites());
    if (times == lastWrites() && contains(theirs)) {
      return this;
    }
    if (times == theirs.lastWrites() && theirs.contains(this)) {
      return theirs;
    }
    ReplicaId[] replicas = union(theirs);
    long[] cells = new long[COLUMNS * replicas.length];
    raise(replicas, cells);
    theirs.raise(replicas, cells);
    return of(replicas, cells, times);
  }

  private boolean contains(Tallies other) {
    for (int theirs = 0; theirs < other.rows(); theirs++) {
      int mine = rowOf(other.replica(theirs));
      for (int column = 0; column < COLUMNS; column++) {
        if (mine < 0 || cell(mine, column) < other.cell(theirs, column)) {
          return false;
        }
      }
    }
    return true;
  }

  private ReplicaId[] union(Tallies other) {
    for (int theirs = 0; theirs < other.rows(); theirs++) {
      if (rowOf(other.replica(theirs)) < 0) {
        ReplicaId[] all = Arrays.copyOf(replicas(), rows() + other.rows());
        System.arraycopy(other.replicas(), 0, all, rows(), other.rows());
        return Arrays.stream(all).sorted().distinct().toArray(ReplicaId[]::new);
      }
    }
    return replicas();
  }

  /** Raises the cells of another table, which has a row for each of these replicas, to at least these cells. */
  private void raise(ReplicaId[] replicas, long[] cells) {
    for (int row = 0, target = 0; row < rows(); row++, target++) {
      while (replicas[target].compareTo(replica(row)) < 0) {
        target++;
      }
      for (int column = 0; column < COLUMNS; column++) {
        int index = COLUMNS * target + column;
        cells[index] = Math.max(cells[index], cell(row, column));
      }
    }
  }

  @Override
  Tallies countersBeyond(Summary peer) {
    Tallies known = of(peer.counters().additions(), peer.counters().subtractions());
    return of(
        entries(ADDED, entry -> known.lacks(ADDED, entry)),
        entries(SUBTRACTED, entry -> known.lacks(SUBTRACTED, entry)));
  }

  private boolean lacks(int direction, CounterEntry entry) {
    return cellOf(entry.replica(), direction) < entry.total()
        || cellOf(entry.replica(), direction + 1) < entry.removed();
  }

  @Override
  List<Tallies> counterParts(long partWeight) {
    int size = (int) Math.max(1, Math.min(rows(), partWeight / ENTRY_WEIGHT));
    List<Tallies> parts = new ArrayList<>();
    split(entries(ADDED), size).forEach(part -> parts.add(of(part, List.of(), lastWrites())));
    split(entries(SUBTRACTED), size).forEach(part -> parts.add(of(List.of(), part, lastWrites())));
    return parts;
  }

  private static List<List<CounterEntry>> split(List<CounterEntry> entries, int size) {
    List<List<CounterEntry>> parts = new ArrayList<>();
    for (int from = 0; from < entries.size(); from += size) {
      parts.add(entries.subList(from, Math.min(entries.size(), from + size)));
    }
    return parts;
  }

  @Override
  void summarizeCounters(int perRange, Summary.Counters summary) {
    summary.additions().addAll(entries(ADDED));
    summary.subtractions().addAll(entries(SUBTRACTED));
  }

  @Override
  Tallies deleted() {
    long[] cells = copyOfCells();
    for (int total = 0; total < cells.length; total += 2) {
      cells[total + 1] = cells[total];
    }
    return of(replicas(), cells, lastWrites());
  }

  @Override
  Tallies within(CausalContext part) {
    return EMPTY;
  }

  @Override
  Tallies without(Set<ReplicaId> replicas, CausalContext rest) {
    Predicate<CounterEntry> kept = entry -> !replicas.contains(entry.replica());
    return of(
        entries(ADDED, kept),
        entries(SUBTRACTED, kept),
        lastWrites().filter(replica -> !replicas.contains(replica)));
  }

  @Override
  Tallies stamped(ReplicaId writer, long timeMs) {
    return rowOf(writer) < 0
        ? this
        : of(replicas(), copyOfCells(), lastWrites().with(writer, timeMs));
  }

  @Override
  long[] entryTimes() {
    return Arrays.stream(replicas()).mapToLong(lastWrites()::get).toArray();
  }

  @Override
  Tallies withEntryTimes(long[] times) {
    Map<ReplicaId, Long> byReplica = new HashMap<>();
    for (int row = 0; row < rows(); row++) {
      byReplica.put(replica(row), times[row]);
    }
    return of(replicas(), copyOfCells(), WriteTimes.of(byReplica));
  }

  @Override
  List<ReplicaId> countingReplicas() {
    return rows() == 1 ? List.of(replica(0)) : List.of(replicas());
  }

  @Override
  void addCounted(Set<ReplicaId> replicas) {
    for (int row = 0; row < rows(); row++) {
      if (isLive(row)) {
        replicas.add(replica(row));
      }
    }
  }

  /** @throws ArithmeticException if the value does not fit in 64 bits */
  long value() {
    long up = 0;
    long down = 0;
    for (int row = 0; row < rows(); row++) {
      up += remaining(row, ADDED);
      down += remaining(row, SUBTRACTED);
      if (up < 0 || down < 0) { // a sum overflowed, but the difference may still fit
        return exactValue().longValueExact();
      }
    }
    return up - down;
  }

  BigInteger exactValue() {
    BigInteger sum = BigInteger.ZERO;
    for (int row = 0; row < rows(); row++) {
      sum = sum.add(BigInteger.valueOf(remaining(row, ADDED) - remaining(row, SUBTRACTED)));
    }
    return sum;
  }

  @Override
  boolean isLive() {
    for (int row = 0; row < rows(); row++) {
      if (isLive(row)) {
        return true;
      }
    }
    return false;
  }

  private boolean isLive(int row) {
    return remaining(row, ADDED) > 0 || remaining(row, SUBTRACTED) > 0;
  }

  @Override
  DotMap<?> dots() {
    return Dots.empty();
  }

  @Override
  long countersDigest() {
    return Hash.of(1, digest(ADDED)) + Hash.of(2, digest(SUBTRACTED));
  }

  private long digest(int direction) {
    long sum = 0;
    for (int row = 0; row < rows(); row++) {
      if (cell(row, direction) > 0) {
        sum += Hash.of(Hash.of(replica(row)), cell(row, direction), cell(row, direction + 1));
      }
    }
    return sum;
  }

  @Override
  boolean exceeds(Tallies other, ReplicaId replica) {
    return cellOf(replica, ADDED) > other.cellOf(replica, ADDED)
        || cellOf(replica, SUBTRACTED) > other.cellOf(replica, SUBTRACTED);
  }

  @Override
  long digestOf(ReplicaId replica) {
    int row = rowOf(replica);
    return row < 0 ? 0 : Hash.of(Hash.of(replica), cell(row, ADDED), cell(row, SUBTRACTED));
  }

  @Override
  long weight() {
    return ENTRY_WEIGHT * breadth();
  }

  @Override
  public final boolean equals(Object other) {
    return this == other
        || (other instanceof Tallies that && contains(that) && that.contains(this));
  }

  @Override
  public final int hashCode() {
    return Long.hashCode(countersDigest());
  }

  @Override
  public final String toString() {
    return "added " + toString(ADDED) + ", subtracted " + toString(SUBTRACTED);
  }

  private String toString(int direction) {
    return entries(direction).stream()
        .map(CounterEntry::toString)
        .collect(Collectors.joining(", ", "{", "}"));
  }

  /** One row and no write times, in a single object. Most counters and all their deltas have this form. */
  private static final class Row extends Tallies {
    private final ReplicaId replica;
    private final long added;
    private final long addedRemoved;
    private final long subtracted;
    private final long subtractedRemoved;

    Row(ReplicaId replica, long added, long addedRemoved, long subtracted, long subtractedRemoved) {
      this.replica = replica;
      this.added = added;
      this.addedRemoved = addedRemoved;
      this.subtracted = subtracted;
      this.subtractedRemoved = subtractedRemoved;
    }

    /** Joins a row of the same replica. */
    Row max(Row other) {
      if (isAtLeast(other)) {
        return this;
      }
      return other.isAtLeast(this)
          ? other
          : new Row(
              replica,
              Math.max(added, other.added),
              Math.max(addedRemoved, other.addedRemoved),
              Math.max(subtracted, other.subtracted),
              Math.max(subtractedRemoved, other.subtractedRemoved));
    }

    private boolean isAtLeast(Row other) {
      return added >= other.added
          && addedRemoved >= other.addedRemoved
          && subtracted >= other.subtracted
          && subtractedRemoved >= other.subtractedRemoved;
    }

    @Override
    @Nullable
    ReplicaId onlyAdder() {
      return addedRemoved == 0 && subtracted == 0 ? replica : null;
    }

    @Override
    int rows() {
      return 1;
    }

    @Override
    ReplicaId replica(int row) {
      return replica;
    }

    @Override
    int rowOf(ReplicaId other) {
      return replica.equals(other) ? 0 : -1;
    }

    @Override
    long cell(int row, int column) {
      return switch (column) {
        case ADDED -> added;
        case ADDED + 1 -> addedRemoved;
        case SUBTRACTED -> subtracted;
        default -> subtractedRemoved;
      };
    }

    @Override
    ReplicaId[] replicas() {
      return new ReplicaId[] {replica};
    }

    @Override
    int breadth() {
      return Long.signum(added) + Long.signum(subtracted);
    }
  }

  /** Any number of rows. */
  private static final class Table extends Tallies {
    private final ReplicaId[] replicas;
    private final long[] cells; // row by row
    private final int entryCount;

    /** Recorded only for a counter in a map; not part of equality. */
    private final WriteTimes times;

    Table(ReplicaId[] replicas, long[] cells, WriteTimes times) {
      this.replicas = replicas;
      this.cells = cells;
      this.times = times;
      int count = 0;
      for (int total = 0; total < cells.length; total += 2) {
        count += Long.signum(cells[total]);
      }
      this.entryCount = count;
    }

    @Override
    int rows() {
      return replicas.length;
    }

    @Override
    ReplicaId replica(int row) {
      return replicas[row];
    }

    @Override
    int rowOf(ReplicaId replica) {
      return Arrays.binarySearch(replicas, replica);
    }

    @Override
    long cell(int row, int column) {
      return cells[COLUMNS * row + column];
    }

    @Override
    ReplicaId[] replicas() {
      return replicas;
    }

    @Override
    WriteTimes lastWrites() {
      return times;
    }

    @Override
    int breadth() {
      return entryCount;
    }
  }
}
