package io.miso.crdt;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A list in which every insertion has a unique, immutable position, so all replicas agree on one order. Concurrent pushes are ordered by time.
 * Replacing an element wins over its concurrent removal, and the latest replacement wins. Access by index takes O(log n) time. This is the type of a
 * Redis list.
 *
 * <p>The {@code clock} of a mutator is the node's hybrid logical clock, at least 0.
 */
public final class ElementList extends CellCrdt<ElementList> {

  private static final ElementList EMPTY = new ElementList(
      Cells.empty(CellLayout.BY_KEY), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private ElementList(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static ElementList empty() {
    return EMPTY;
  }

  @Override
  public int size() {
    return store().keyCount();
  }

  /** Returns the elements. The list is a view whose {@code get} takes O(log n) time. */
  public List<Value> elements() {
    TableIndex<Cell> positions = positions();
    return new LazyList<>(
        positions.size(), index -> Slot.of(positions.lives(index)).value());
  }

  private TableIndex<Cell> positions() {
    return store().indexed().byKey();
  }

  /** Adds an element at the start. */
  public Mutation<ElementList> pushFirst(ReplicaId replica, long clock, Value element) {
    CellEdit<ElementList> edit = edit(replica);
    Value position = ListPositions.first(clock, positionIfAny(0), edit.nextDot());
    return edit.assign(position, clock, element).finish();
  }

  /** Adds an element at the end. */
  public Mutation<ElementList> pushLast(ReplicaId replica, long clock, Value element) {
    CellEdit<ElementList> edit = edit(replica);
    Value position = ListPositions.last(clock, positionIfAny(size() - 1), edit.nextDot());
    return edit.assign(position, clock, element).finish();
  }

  /**
   * Inserts an element next to the one at an index.
   *
   * @throws IllegalStateException if thousands of insertions have split the same gap, so that no position is left
   */
  public Mutation<ElementList> insert(
      ReplicaId replica, long clock, int index, boolean after, Value element) {
    int next = after ? index + 1 : index;
    if (next == 0 || next == size()) {
      return next == 0 ? pushFirst(replica, clock, element) : pushLast(replica, clock, element);
    }
    CellEdit<ElementList> edit = edit(replica);
    Value position =
        ListPositions.between(position(next - 1), position(next), after, edit.nextDot());
    return edit.assign(position, clock, element).finish();
  }

  /** Replaces the element at an index. */
  public Mutation<ElementList> set(ReplicaId replica, long clock, int index, Value element) {
    return edit(replica).assign(position(index), clock, element).finish();
  }

  /** Removes the elements from one index up to, but not including, another. */
  public Mutation<ElementList> remove(ReplicaId replica, int from, int until) {
    return edit(replica).removeAssigned(positions(), from, until).finish();
  }

  private ByteValue position(int index) {
    return (ByteValue) positions().key(index);
  }

  private @Nullable ByteValue positionIfAny(int index) {
    return isLive() ? position(index) : null;
  }

  @Override
  boolean accepts(Cell cell) {
    return cell.kind() == Cell.Kind.ASSIGNMENT && ListPositions.isValid(cell.key());
  }

  @Override
  public CrdtType type() {
    return CrdtType.LIST;
  }

  @Override
  ElementList self() {
    return this;
  }

  @Override
  ElementList create(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new ElementList(store, context, deadlines, times);
  }
}
