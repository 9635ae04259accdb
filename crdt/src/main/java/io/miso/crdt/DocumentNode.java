package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A visible value in a {@link Document}, and the way to its parts.
 *
 * @param stored all cells at the value's path
 * @param assigned those that are visible, other than increments
 * @param winner the one of them that readers see
 */
record DocumentNode(
    DocumentCells store,
    List<Live<DocumentCell>> stored,
    List<Live<DocumentCell>> assigned,
    Live<DocumentCell> winner) {

  static final Comparator<Live<DocumentCell>> PRECEDENCE =
      Comparator.<Live<DocumentCell>, Boolean>comparing(cell -> !cell.write().isDefault())
          // A default null must not hide the array or number that has replaced another one.
          .thenComparing(
              cell -> !cell.write().isDefault() || cell.write().value().kind() != Value.Kind.NULL)
          // Nor must the empty array of an append hide the elements of another default.
          .thenComparing(cell ->
              !cell.write().isDefault() || !cell.write().value().equals(DocumentEditor.EMPTY_ARRAY))
          .thenComparingLong(cell -> cell.write().stamp())
          .thenComparing(Live.BY_DOT);

  static @Nullable DocumentNode root(DocumentCells store) {
    List<Live<DocumentCell>> stored = store.at(DocumentPaths.ROOT);
    return of(
        store, stored, stored.stream().filter(cell -> cell.write().isRoot()).toList());
  }

  private static @Nullable DocumentNode of(
      DocumentCells store, List<Live<DocumentCell>> stored, List<Live<DocumentCell>> assigned) {
    return assigned.isEmpty()
        ? null
        : new DocumentNode(store, stored, assigned, Collections.max(assigned, PRECEDENCE));
  }

  ByteValue path() {
    return winner.write().path();
  }

  Value.Kind kind() {
    return winner.write().value().kind();
  }

  /** Returns the dots that a part or an increment of this value names as its parents. */
  List<Dot> markers() {
    List<Dot> dots = new ArrayList<>(assigned.size());
    for (Live<DocumentCell> cell : assigned) {
      if (cell.write().value().kind() == kind()) {
        dots.add(cell.dot());
      }
    }
    return dots;
  }

  private @Nullable DocumentNode child(List<Live<DocumentCell>> cells, List<Dot> markers) {
    List<Live<DocumentCell>> visible = new ArrayList<>(cells.size());
    for (Live<DocumentCell> each : cells) {
      DocumentCell cell = each.write();
      if (cell.isPinned()
          ? belongsToWinner(cell)
          : (!cell.isIncrement() && !Collections.disjoint(cell.parents(), markers))) {
        visible.add(each);
      }
    }
    return of(store, cells, visible);
  }

  /** Equal default arrays count as one, so that the later one hides no edit of the other's elements. */
  private boolean belongsToWinner(DocumentCell element) {
    DocumentCell shown = winner.write();
    return element.parents().contains(winner.dot())
        || (shown.isDefault()
            && assigned.stream()
                .anyMatch(marker -> marker.write().value().equals(shown.value())
                    && element.parents().contains(marker.dot())));
  }

  /** Returns the member or element that a token of a pointer selects, or null. */
  @Nullable
  DocumentNode child(String token) {
    if (kind() == Value.Kind.OBJECT) {
      return child(store.at(DocumentPaths.member(path(), token)), markers());
    }
    int index = kind() == Value.Kind.ARRAY ? JsonPointer.index(token) : -1;
    List<DocumentNode> elements = index < 0 ? List.of() : children();
    return index >= 0 && index < elements.size() ? elements.get(index) : null;
  }

  /** Returns true if every path below this container is visible, so that {@link #children} need not read them. */
  boolean hidesNothing() {
    return stored.size() == 1 && store.orphans().isEmpty();
  }

  /** Returns the members or elements of this container. */
  List<DocumentNode> children() {
    if (!hidesNothing()) {
      return readChildren();
    }
    List<List<Live<DocumentCell>>> rows = store.below(winner.write());
    List<Dot> markers = markers();
    return new LazyList<>(rows.size(), index -> requireNonNull(child(rows.get(index), markers)));
  }

  private List<DocumentNode> readChildren() {
    List<Dot> markers = markers();
    List<DocumentNode> children = new ArrayList<>();
    for (List<Live<DocumentCell>> cells : store.below(winner.write())) {
      DocumentNode child = child(cells, markers);
      if (child != null) {
        children.add(child);
      }
    }
    return children;
  }

  Value value() {
    if (kind() == Value.Kind.ARRAY) {
      return Value.array(readChildren().stream().map(DocumentNode::value).toList());
    }
    if (kind() == Value.Kind.OBJECT) {
      Map<String, Value> members = new HashMap<>();
      for (DocumentNode member : readChildren()) {
        members.put(DocumentPaths.name(path(), member.path()), member.value());
      }
      return Value.object(members);
    }
    Value scalar = winner.write().value();
    return stored.size() > assigned.size() && isFiniteNumber() ? rounded(exactNumber()) : scalar;
  }

  /** Returns true if this has the assignments of another version of the value. Increments and further parts hide nothing. */
  boolean shows(DocumentNode part) {
    if (!winner.write().value().equals(part.winner.write().value())) {
      return false;
    }
    List<DocumentNode> inner = winner.write().isContainer() ? part.readChildren() : List.of();
    return inner.stream().allMatch(each -> {
      DocumentNode own = child(store.at(each.path()), markers());
      return own != null && own.shows(each);
    });
  }

  boolean isFiniteNumber() {
    return kind() == Value.Kind.NUMBER && Amounts.isNumber(winner.write().value());
  }

  /** Returns the assigned number plus the increments, in the form of {@link Amounts}. */
  Value exactNumber() {
    Value sum = winner.write().value();
    List<Dot> markers = markers();
    for (Live<DocumentCell> cell : stored) {
      if (cell.write().isIncrement()
          && !Collections.disjoint(cell.write().parents(), markers)
          && Objects.equals(
              cell, latestIncrement(cell.dot().replica(), cell.write().parents()))) {
        sum = Amounts.add(sum, cell.write().value());
      }
    }
    return sum;
  }

  /** A replica's increment includes its earlier ones with the same parents. Those are still stored if a delta is missing. */
  @Nullable
  Live<DocumentCell> latestIncrement(ReplicaId replica, List<Dot> parents) {
    for (int i = stored.size() - 1; i >= 0; i--) {
      Live<DocumentCell> cell = stored.get(i);
      if (cell.write().isIncrement()
          && cell.dot().replica().equals(replica)
          && cell.write().parents().equals(parents)) {
        return cell;
      }
    }
    return null;
  }

  /** Returns the number that is nearest to a sum. */
  static Value rounded(Value sum) {
    return sum instanceof Value.Text decimal
        ? Value.of(new BigDecimal(decimal.value()).doubleValue())
        : sum;
  }
}
