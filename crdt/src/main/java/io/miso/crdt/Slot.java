package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The live cells of one key, and their meaning.
 *
 * @param first the cell with the lowest dot
 * @param several all cells in dot order; null if there is one, which spares most keys an object
 * @param isExpired true if readers do not see the cells that the {@link SlotExpiry} covers
 */
record Slot(Live<Cell> first, @Nullable List<Live<Cell>> several, boolean isExpired) {
  /** @param cells in dot order; not empty */
  static Slot of(List<Live<Cell>> cells) {
    return new Slot(cells.get(0), cells.size() == 1 ? null : cells, false);
  }

  Value name() {
    return first.write().key();
  }

  /** Returns the cells in dot order. */
  List<Live<Cell>> cells() {
    return several == null ? List.of(first) : several;
  }

  /**
   * The amount that a run adds to a key.
   *
   * @param cancelled the part of the total that a reset has seen; null if there is no reset
   */
  record Share(Value total, @Nullable Value cancelled) {}

  /** Returns the same cells, marked as expired if they are due by a time. */
  Slot at(long timeMs) {
    long dueMs = SlotExpiry.of(this).dueMs();
    return expired(dueMs != Deadlines.NEVER && dueMs <= timeMs);
  }

  boolean isVisible() {
    if (several == null) {
      return first.write().kind().isContent();
    }
    Slot shown = shown();
    return shown != null && hasContent(shown.cells());
  }

  /** Returns the same cells with another mark. */
  Slot expired(boolean expired) {
    return expired == isExpired ? this : new Slot(first, several, expired);
  }

  /** Returns the slot of the cells that have neither expired nor {@linkplain SlotExpiry#ended ended}, or null if there are none. */
  @Nullable
  Slot shown() {
    if (!hasExpiryCells()) {
      return this;
    }
    SlotExpiry expiry = SlotExpiry.of(this);
    return without(isExpired ? expiry::covers : expiry.ended()::contains);
  }

  /** Returns the slot of the other cells, or null if there are none. */
  @Nullable
  Slot without(Predicate<Live<Cell>> removed) {
    List<Live<Cell>> rest = cells().stream().filter(removed.negate()).toList();
    return rest.isEmpty() ? null : of(rest);
  }

  boolean hasExpiryCells() {
    if (several == null) {
      return first.write().kind() == Cell.Kind.EXPIRY;
    }
    for (int i = 0; i < several.size(); i++) {
      if (several.get(i).write().kind() == Cell.Kind.EXPIRY) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasContent(List<Live<Cell>> cells) {
    for (int i = 0; i < cells.size(); i++) {
      if (cells.get(i).write().kind().isContent()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the assignment with the highest timestamp. The higher replica id breaks ties. */
  @Nullable
  Cell assignment() {
    Live<Cell> latest = latestAssignment();
    return latest == null ? null : latest.write();
  }

  /** Returns the dot of {@link #assignment}. */
  @Nullable
  Dot assignmentDot() {
    Live<Cell> latest = latestAssignment();
    return latest == null ? null : latest.dot();
  }

  private @Nullable Live<Cell> latestAssignment() {
    if (several == null) {
      return first.write().kind() == Cell.Kind.ASSIGNMENT ? first : null;
    }
    Live<Cell> latest = null;
    for (int i = 0; i < several.size(); i++) {
      Live<Cell> cell = several.get(i);
      if (cell.write().kind() == Cell.Kind.ASSIGNMENT
          && (latest == null || cell.write().stamp() >= latest.write().stamp())) {
        latest = cell;
      }
    }
    return latest;
  }

  /** Returns the replica's latest contribution, unless a reset has cancelled all of it. */
  @Nullable
  Live<Cell> contributionOf(ReplicaId replica) {
    List<Live<Cell>> cells = cells();
    for (int i = cells.size() - 1; i >= 0; i--) {
      Live<Cell> cell = cells.get(i);
      if (cell.write().kind() == Cell.Kind.CONTRIBUTION && cell.dot().replica().equals(replica)) {
        return counts(cell) ? cell : null;
      }
    }
    return null;
  }

  /** Returns false if a later contribution or a reset includes this contribution. That happens only if deltas arrive out of order. */
  boolean counts(Live<Cell> contribution) {
    if (several == null) {
      return true;
    }
    List<Live<Cell>> cells = cells();
    Dot dot = contribution.dot();
    for (int i = 0; i < cells.size(); i++) {
      Live<Cell> other = cells.get(i);
      Dot target = other.write().cancelled();
      Dot includes = target == null ? other.dot() : target;
      if ((target != null || other.write().kind() == Cell.Kind.CONTRIBUTION)
          && other.write().stamp() == contribution.write().stamp()
          && includes.replica().equals(dot.replica())
          && includes.sequence() >= dot.sequence() + (target == null ? 1 : 0)) {
        return false;
      }
    }
    return true;
  }

  /** Returns true if removing this key writes a later reset of the same run. */
  boolean isSuperseded(Cell reset) {
    for (Live<Cell> cell : cells()) {
      if (cell.write().kind() == Cell.Kind.CONTRIBUTION && reset.resets(cell) && counts(cell)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the share of each run that has contributed after its latest reset. */
  List<Share> shares() {
    List<Live<Cell>> cells = cells();
    List<Share> shares = new ArrayList<>(cells.size());
    for (Live<Cell> cell : cells) {
      if (cell.write().kind() == Cell.Kind.CONTRIBUTION && counts(cell)) {
        shares.add(new Share(cell.write().value(), cancelled(cell)));
      }
    }
    return shares;
  }

  private @Nullable Value cancelled(Live<Cell> contribution) {
    Value total = null;
    long latest = 0;
    for (Live<Cell> cell : cells()) {
      Dot target = cell.write().target();
      if (target != null && cell.write().resets(contribution) && target.sequence() > latest) {
        latest = target.sequence();
        total = cell.write().value();
      }
    }
    return total;
  }

  /** Returns the winning assignment plus the shares. An assignment that is not a number hides the shares. The slot must be visible. */
  Value value() {
    return several == null
        ? first.write().value()
        : Objects.requireNonNull(shown()).total();
  }

  private Value total() {
    Cell assigned = assignment();
    Value sum = assigned == null ? Amounts.ZERO : assigned.value();
    List<Share> shares = shares();
    if (shares.isEmpty() || !Amounts.isNumber(sum)) {
      return sum;
    }
    for (Share share : shares) {
      Value cancelled = share.cancelled();
      sum = Amounts.add(
          sum, cancelled == null ? share.total() : Amounts.subtract(share.total(), cancelled));
    }
    return sum;
  }
}
