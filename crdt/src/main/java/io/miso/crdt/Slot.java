package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The live cells of one key, and their meaning. It is an entry in the key index of {@link Cells}.
 *
 * @param key the hash of the name
 * @param first the cell with the lowest dot
 * @param several all cells in dot order; null if there is one, which spares most keys an object
 */
record Slot(
    long key, Value name, Live<Cell> first, @Nullable List<Live<Cell>> several, Trie<Slot> others)
    implements Collisions.Entry<Slot> {

  /** @param cells in dot order; not empty */
  static Slot of(long key, Value name, List<Live<Cell>> cells) {
    return new Slot(key, name, cells.get(0), cells.size() == 1 ? null : cells, Trie.empty());
  }

  /** Returns the slot of a key with one cell. */
  static Slot of(long key, Live<Cell> only) {
    return new Slot(key, only.write().key(), only, null, Trie.empty());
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

  @Override
  public Slot at(long place, Trie<Slot> beside) {
    return new Slot(place, name, first, several, beside);
  }

  @Override
  public long sum() {
    return 0;
  }

  /** A trie of slots therefore counts the visible keys. */
  @Override
  public int count() {
    return (isVisible() ? 1 : 0) + others.count();
  }

  boolean isVisible() {
    return first.write().kind() != Cell.Kind.RESET || (several != null && hasContent(several));
  }

  private static boolean hasContent(List<Live<Cell>> cells) {
    for (int i = 0; i < cells.size(); i++) {
      if (cells.get(i).write().kind() != Cell.Kind.RESET) {
        return true;
      }
    }
    return false;
  }

  /** Returns the assignment with the highest timestamp. The higher replica id breaks ties. */
  @Nullable
  Cell assignment() {
    if (several == null) {
      return first.write().kind() == Cell.Kind.ASSIGNMENT ? first.write() : null;
    }
    List<Live<Cell>> cells = cells();
    Cell latest = null;
    for (int i = 0; i < cells.size(); i++) {
      Cell cell = cells.get(i).write();
      if (cell.kind() == Cell.Kind.ASSIGNMENT
          && (latest == null || cell.stamp() >= latest.stamp())) {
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
      Dot target = other.write().target();
      Dot includes = target == null ? other.dot() : target;
      if (other.write().kind() != Cell.Kind.ASSIGNMENT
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
    if (several == null) {
      return first.write().value();
    }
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
