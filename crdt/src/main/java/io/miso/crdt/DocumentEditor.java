package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.DocumentException.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Builds one mutation of a {@link Document} from assignments, insertions, removals and increments. A {@link DocumentNode} remains usable until the
 * editor changes it or a value around it. Not thread-safe.
 */
final class DocumentEditor {
  static final Value EMPTY_OBJECT = Value.object(Map.of());
  static final Value EMPTY_ARRAY = Value.array(List.of());

  /** Beyond this number of parents, a cell inherits no removed ones. */
  private static final int MAX_PARENTS = 16;

  /** A patch may read and write this many times the weight of a full document, which bounds its time. */
  private static final long WORK_FACTOR = 8;

  /**
   * A location that has a value, or can be assigned one.
   *
   * @param container null for the root
   * @param node null if the place is empty
   */
  record Place(
      @Nullable DocumentNode container,
      ByteValue path,
      @Nullable DocumentNode node) {
    static Place of(@Nullable DocumentNode container, DocumentNode node) {
      return new Place(container, node.path(), node);
    }

    static Place ofMember(DocumentNode object, String name) {
      return new Place(object, DocumentPaths.member(object.path(), name), object.child(name));
    }
  }

  private final Document before;
  private final ReplicaId replica;
  private final long clock;
  private final long maxWeight;
  private final List<Live<DocumentCell>> written = new ArrayList<>(1);

  /** The cells that were written or removed. */
  private final List<Live<DocumentCell>> covered = new ArrayList<>(2);

  private Document state;
  private long workLeft;
  private long nextSequence;
  private long pendingWeight;

  // The state includes this many of the written cells and covered cells.
  private int appliedWritten;
  private int appliedCovered;

  DocumentEditor(Document before, ReplicaId replica, long clock, long maxWeight) {
    this.before = before;
    this.state = before;
    this.replica = replica;
    this.clock = clock;
    this.maxWeight = maxWeight;
    this.workLeft = WORK_FACTOR * Math.max(Document.MAX_WEIGHT, before.weight());
    this.nextSequence = before.context().next(replica).sequence();
  }

  /** Returns what the cell of a value holds. */
  static Value contentOf(Value value) {
    if (value instanceof ObjectValue) {
      return EMPTY_OBJECT;
    }
    return value instanceof ArrayValue ? EMPTY_ARRAY : value;
  }

  /** Returns the place of the whole document, after all changes so far. */
  Place root() {
    applyPending();
    return new Place(null, DocumentPaths.ROOT, DocumentNode.root(state.store()));
  }

  /** Reads a value, and counts that as work. */
  Value read(DocumentNode node) {
    Value value = node.value();
    charge(value.weight() * WORK_FACTOR / 2);
    return value;
  }

  /** Returns the elements of an array, and counts that as work if it has to read them. */
  List<DocumentNode> elements(DocumentNode array) {
    List<DocumentNode> elements = array.children();
    charge(array.hidesNothing() ? 0 : elements.size() * array.winner().weight() / 2);
    return elements;
  }

  private void charge(long weight) {
    workLeft -= weight;
    if (workLeft < 0) {
      throw new DocumentException(
          Reason.LIMIT, "the patch reads or writes too much at once; split it into several");
    }
  }

  /** Replaces the value at a place. The join removes the parts of the old value. */
  void assign(Place place, Value value, boolean isDefault) {
    DocumentNode old = place.node;
    if (place.container == null && value instanceof Value.Null) {
      throw new DocumentException(Reason.INVALID, "a document cannot be null; delete it instead");
    }
    long stamp = clock;
    if (old != null) {
      remove(old);
      for (Live<DocumentCell> cell : old.assigned()) {
        stamp = Math.max(stamp, Math.min(cell.write().stamp(), Long.MAX_VALUE - 1) + 1);
      }
    }
    boolean isPinned = old != null && old.winner().write().isPinned();
    int flags = (isDefault ? DocumentCell.DEFAULT : 0) | (isPinned ? DocumentCell.PINNED : 0);
    writeValue(place.path, value, stamp, flags, parents(place, isPinned));
  }

  /** Assigns a default, and returns the place with it. */
  Place assignDefault(Place place, Value value) {
    assign(place, value, true);
    return written(place.container, place.path);
  }

  /** Assigns an object or array without its parts, and returns it. */
  DocumentNode assignEmpty(Place place, Value container) {
    assign(place, contentOf(container), false);
    return requireNonNull(written(place.container, place.path).node);
  }

  /** Returns the place of the value that this editor has just written at a path. */
  Place written(@Nullable DocumentNode container, ByteValue path) {
    int index = written.size() - 1;
    while (!written.get(index).write().path().equals(path)) {
      index--;
    }
    applyPending();
    Live<DocumentCell> cell = written.get(index);
    DocumentCells store = state.store();
    return Place.of(container, new DocumentNode(store, store.at(path), List.of(cell), cell));
  }

  /**
   * A cell takes the place of the overwritten ones under all their parents. Otherwise a replica that still has such a parent, or receives it later,
   * would show that parent without the member.
   */
  private List<Dot> parents(Place place, boolean isPinned) {
    List<Dot> markers = place.container == null || isPinned ? List.of() : place.container.markers();
    Set<Dot> inherited = new TreeSet<>();
    if (place.node != null) {
      place.node.assigned().forEach(cell -> inherited.addAll(cell.write().parents()));
      markers.forEach(inherited::remove);
    }
    if (inherited.isEmpty()) {
      return markers;
    }
    Set<Dot> parents = new TreeSet<>(markers);
    List<Dot> removed = new ArrayList<>();
    for (Dot dot : inherited) {
      boolean isRemoved = state.context().contains(dot) && state.store().dots().get(dot) == null;
      (isRemoved ? removed : parents).add(dot);
    }
    removed.sort(Comparator.comparingLong(Dot::sequence).reversed());
    removed.stream().limit(Math.max(0, MAX_PARENTS - parents.size())).forEach(parents::add);
    return List.copyOf(parents);
  }

  private void writeValue(ByteValue path, Value value, long stamp, int flags, List<Dot> parents) {
    if (DocumentPaths.depth(path) + value.depth() > Document.MAX_DEPTH) {
      throw new DocumentException(
          Reason.LIMIT, "a document can be nested at most " + Document.MAX_DEPTH + " levels deep");
    }
    int inherited = flags & DocumentCell.DEFAULT;
    Value content =
        inherited != 0 && value instanceof ArrayValue array && !array.elements().isEmpty()
            ? Value.array(List.of(Value.of(value.hash())))
            : contentOf(value);
    List<Dot> marker = List.of(write(new DocumentCell(path, content, stamp, flags, parents)));
    if (value instanceof ObjectValue object) {
      object
          .members()
          .forEach((name, member) ->
              writeValue(DocumentPaths.member(path, name), member, stamp, inherited, marker));
    } else if (value instanceof ArrayValue array) {
      for (int i = 0; i < array.elements().size(); i++) {
        writeValue(
            DocumentPaths.assignedElement(path, i),
            array.elements().get(i),
            stamp,
            inherited | DocumentCell.PINNED,
            marker);
      }
    }
  }

  private Dot write(DocumentCell cell) {
    if (cell.path().length() > DocumentPaths.MAX_BYTES) {
      throw new DocumentException(
          Reason.LIMIT,
          "the names and positions on a path exceed " + DocumentPaths.MAX_BYTES
              + " bytes; use shorter names, or assign the array again to renumber its elements");
    }
    Live<DocumentCell> live = Live.of(nextDot(), cell);
    nextSequence++;
    pendingWeight += live.weight();
    if (pendingWeight > Math.max(maxWeight, before.store().weight())) {
      throw tooLarge();
    }
    charge(live.weight());
    written.add(live);
    covered.add(live);
    return live.dot();
  }

  private Dot nextDot() {
    return new Dot(replica, nextSequence);
  }

  void remove(DocumentNode node) {
    covered.addAll(node.assigned());
  }

  /**
   * Inserts an element between two paths of an array, and returns its path.
   *
   * @param lower null to insert at the start
   * @param upper null to insert at the end
   * @param nearUpper true if the next insertion will probably be before this one
   */
  ByteValue insert(
      DocumentNode array,
      @Nullable ByteValue lower,
      @Nullable ByteValue upper,
      boolean nearUpper,
      Value element) {
    ByteValue low = lower == null ? null : DocumentPaths.position(array.path(), lower);
    ByteValue high = upper == null ? null : DocumentPaths.position(array.path(), upper);
    Value position;
    if (high == null) {
      position = ListPositions.last(clock, low, nextDot());
    } else if (low == null) {
      position = ListPositions.first(clock, high, nextDot());
    } else {
      position = ListPositions.between(low, high, nearUpper, nextDot());
    }
    ByteValue path = DocumentPaths.element(array.path(), position);
    writeValue(path, element, clock, 0, array.markers());
    return path;
  }

  /** Adds an element after all others, including hidden ones, so that it reads only one of them. */
  void append(DocumentNode array, Value element) {
    List<List<Live<DocumentCell>>> rows = array.store().below(array.winner().write());
    ByteValue last =
        rows.isEmpty() ? null : rows.get(rows.size() - 1).get(0).write().path();
    insert(array, last, null, false, element);
  }

  /** Adds a finite number to another. */
  void increment(DocumentNode number, Value amount) {
    Value exact = number.exactNumber();
    Value sum = Amounts.add(exact, amount);
    if ((exact instanceof Value.Whole && amount instanceof Value.Whole)
        ? !(sum instanceof Value.Whole)
        : !Amounts.isNumber(DocumentNode.rounded(sum))) {
      throw new DocumentException(Reason.OUT_OF_RANGE, "the sum does not fit into 64 bits");
    }
    List<Dot> parents = number.markers();
    Live<DocumentCell> own = number.latestIncrement(replica, parents);
    if (own != null) {
      covered.add(own);
    }
    Value total = Amounts.add(own == null ? Amounts.ZERO : own.write().value(), amount);
    write(new DocumentCell(number.path(), total, clock, DocumentCell.INCREMENT, parents));
  }

  private void applyPending() {
    if (appliedCovered == covered.size()) {
      return;
    }
    state = state.join(delta(
        written.subList(appliedWritten, written.size()),
        covered.subList(appliedCovered, covered.size())));
    appliedWritten = written.size();
    appliedCovered = covered.size();
    pendingWeight = 0;
  }

  private Document delta(List<Live<DocumentCell>> cells, List<Live<DocumentCell>> seen) {
    List<Dot> dots = new ArrayList<>(seen.size());
    seen.forEach(cell -> dots.add(cell.dot()));
    return before.create(DocumentCells.of(cells, WriterGroups.of(seen)), CausalContext.of(dots));
  }

  private DocumentException tooLarge() {
    return new DocumentException(
        Reason.LIMIT,
        "the document would exceed " + maxWeight
            + " bytes, counting each value with its path; split it into several documents");
  }

  /** Ends the edit. A document that merges have made too large can still shrink. */
  Mutation<Document> finish() {
    boolean isOneStep = appliedCovered == 0;
    applyPending();
    long weight = state.store().weight();
    if (weight > maxWeight && weight > before.store().weight()) {
      throw tooLarge();
    }
    if (!isOneStep) {
      written.removeIf(cell -> state.store().dots().get(cell.dot()) == null);
    }
    return new Mutation<>(state, delta(written, covered));
  }
}
