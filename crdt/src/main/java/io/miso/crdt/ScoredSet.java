package io.miso.crdt;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A set that is sorted by the scores of its members, and then by their UTF-8 bytes. Each score behaves as a {@link CountingRegister}, and a write
 * wins over a concurrent removal of its member. Access by member, rank or score takes O(log n) time. This is the type of a Redis sorted set.
 */
public final class ScoredSet extends CellCrdt<ScoredSet> {

  private static final ScoredSet EMPTY = new ScoredSet(
      Cells.empty(new CellLayout(true, slot -> sortKey(scored(slot)))),
      CausalContext.empty(),
      Deadlines.NONE,
      WriteTimes.NONE);

  /** A member and its score, which is never NaN or -0. */
  public record Scored(Value member, double score) {}

  private ScoredSet(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static ScoredSet empty() {
    return EMPTY;
  }

  /** Compares members as this set does: strings and bytes by their UTF-8 bytes, and other values in canonical order. */
  public static int compareMembers(Value one, Value other) {
    return ValueOrder.compareAsBytes(one, other);
  }

  @Override
  public int size() {
    return store().keyCount();
  }

  /** Returns the score of a member, or null if the member is absent. */
  public @Nullable Double score(Value member) {
    Value score = store().get(member);
    return score == null ? null : toDouble(score);
  }

  /** Returns the members in ascending order. The list is a view whose {@code get} takes O(log n) time. */
  public List<Scored> members() {
    TableIndex<Cell> index = store().indexed().secondary();
    return new LazyList<>(size(), rank -> scoredAt(index, rank));
  }

  /** Scores are the first section of the secondary index. */
  private static byte[] sortKey(Scored scored) {
    return SortKeys.writeAsBytes(
            SortKeys.writeDouble(new ByteWriter(32).putByte(SortKeys.SCORE), scored.score()),
            scored.member())
        .toArray();
  }

  /** A short member is in the sort key, which saves reading its cells. */
  private static Scored scoredAt(TableIndex<Cell> index, int rank) {
    ByteReader key = index.sortKey(rank);
    key.readByte();
    if (key.remaining() > Double.BYTES) {
      double score = SortKeys.readDouble(key);
      Value member = SortKeys.tryReadAsBytes(key);
      if (member != null) {
        return new Scored(member, score);
      }
    }
    return scored(Slot.of(index.lives(rank)));
  }

  /** Returns the position of a member in {@link #members}, or -1 if the member is absent. */
  public int rank(Value member) {
    Double score = score(member);
    if (score == null) {
      return -1;
    }
    return store().indexed().secondary().rank(sortKey(new Scored(member, score)));
  }

  /** Returns the number of leading {@link #members} that pass a test, by binary search. */
  public int countWhile(Predicate<Scored> test) {
    List<Scored> members = members();
    return LazyList.countWhile(members.size(), rank -> test.test(members.get(rank)));
  }

  /** Returns about {@code count} members from a cursor on. */
  public ScanPage<Scored> scan(long cursor, int count) {
    return store().byHash().scan(cursor, count, cells -> scored(Slot.of(cells)));
  }

  private static Scored scored(Slot slot) {
    return new Scored(slot.name(), toDouble(slot.value()));
  }

  private static double toDouble(Value score) {
    if (score instanceof Value.Whole whole) {
      return (double) whole.value();
    }
    // Adding 0 turns -0 into 0.
    return score instanceof Value.Real real
        ? real.value()
        : Double.parseDouble(((Value.Text) score).value()) + 0.0;
  }

  /**
   * Adds a member, or assigns its score.
   *
   * @param clock the node's hybrid logical clock; at least 0
   * @throws IllegalArgumentException if the score is NaN
   */
  public Mutation<ScoredSet> put(ReplicaId replica, long clock, Value member, double score) {
    if (Double.isNaN(score)) {
      throw new IllegalArgumentException("a score must not be NaN");
    }
    return assignKey(replica, member, clock, Value.of(score));
  }

  /**
   * Adds to the score of a member, which counts as 0 if it is absent. On this replica the new score is the floating-point sum. If the old or new score
   * is infinite, this is an assignment.
   *
   * @throws IllegalArgumentException if the sum is NaN
   */
  public Mutation<ScoredSet> increment(ReplicaId replica, long clock, Value member, double amount) {
    Value stored = store().get(member);
    Value before = stored == null ? Amounts.ZERO : stored;
    double sum = toDouble(before) + amount;
    if (!Double.isFinite(sum)) {
      return put(replica, clock, member, sum);
    }
    Value exact = Amounts.subtract(Value.of(sum), before);
    return incrementKey(replica, WriteTimes.UNKNOWN, member, exact);
  }

  /** Removes the writes to a member that this state has seen. */
  public Mutation<ScoredSet> remove(ReplicaId replica, Value member) {
    return edit(replica).remove(member).finish();
  }

  /**
   * Like {@link #remove}, for the {@link #members} from one position up to, but not including, another.
   *
   * @throws TooLargeException if the delta would not fit into the heap
   */
  public Mutation<ScoredSet> removeRange(ReplicaId replica, int from, int until) {
    Objects.checkFromToIndex(from, until, size());
    return edit(replica).removeRows(store().indexed().secondary(), from, until).finish();
  }

  @Override
  boolean accepts(Cell cell) {
    if (cell.kind() != Cell.Kind.ASSIGNMENT) {
      return Amounts.isTotal(cell.value());
    }
    return cell.value() instanceof Value.Whole
        || (cell.value() instanceof Value.Real real && !Double.isNaN(real.value()));
  }

  @Override
  public CrdtType type() {
    return CrdtType.SORTED_SET;
  }

  @Override
  ScoredSet self() {
    return this;
  }

  @Override
  ScoredSet create(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new ScoredSet(store, context, deadlines, times);
  }
}
