package io.miso.crdt;

import java.util.AbstractList;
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

  private static final ElementList EMPTY =
      new ElementList(Cells.EMPTY, CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private record Item(ByteValue position, Value value) {}

  private static final CellIndex.Order<Item> ORDER = new CellIndex.Order<>() {
    @Override
    public Item element(Slot slot) {
      return new Item((ByteValue) slot.name(), slot.value());
    }

    @Override
    public int compare(Item one, Item other) {
      return one.position().compareBytes(other.position());
    }
  };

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
    List<Item> items = store().sorted(ORDER);
    return new AbstractList<>() {
      @Override
      public Value get(int index) {
        return items.get(index).value();
      }

      @Override
      public int size() {
        return items.size();
      }
    };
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
    CellEdit<ElementList> edit = edit(replica);
    for (int index = from; index < until; index++) {
      edit.remove(position(index));
    }
    return edit.finish();
  }

  private ByteValue position(int index) {
    return store().sorted(ORDER).get(index).position();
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
