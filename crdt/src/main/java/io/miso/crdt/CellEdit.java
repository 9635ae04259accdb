package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.page.PageLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Builds one mutation of a {@link CellCrdt}. It reads the state before the mutation, so it must change each key at most once. */
final class CellEdit<S extends CellCrdt<S>> {

  /** Each mutation examines this many resets of its replica's runs. That is more than the peers write per run. */
  private static final int COLLECTED_RESETS = 8;

  /** While a peer is offline, nothing is purged. Beyond this many expired keys, new expiry times therefore remove the oldest. */
  static final int MAX_EXPIRED_KEYS = 10_000;

  /** An expired key stays at least this long, because a peer's clock may be behind, or its renewal on the way. */
  static final long MIN_RETENTION_MS = 60_000;

  /** More than one, so that a surplus shrinks. */
  private static final int COLLECTED_KEYS = 2;

  private final S before;
  private final ReplicaId replica;
  private final List<Live<Cell>> added = new ArrayList<>(1);
  private final List<Live<Cell>> removed = new ArrayList<>(1);
  private final long firstSequence;

  /** The dots of a large removal, which are not decoded. */
  private @Nullable RemovedDots bulk;

  CellEdit(S before, ReplicaId replica) {
    this.before = before;
    this.replica = replica;
    this.firstSequence = before.context().next(replica).sequence();
  }

  /** Returns the dot of the next cell that this edit writes. */
  Dot nextDot() {
    return new Dot(replica, firstSequence + added.size());
  }

  /** Replaces everything under a key. The timestamp is the clock, or just above the replaced one. */
  CellEdit<S> assign(Value key, long clock, Value value) {
    Slot slot = before.store().slot(key);
    if (slot != null) {
      remove(slot);
    }
    add(assignment(slot, key, clock, value));
    return this;
  }

  /** Returns the stored instance of a key, which the garbage collector need not copy again. */
  private static Value stored(@Nullable Slot slot, Value key) {
    return slot == null ? key : slot.first().write().key();
  }

  static Cell assignment(@Nullable Slot replaced, Value key, long clock, Value value) {
    Cell latest = replaced == null ? null : replaced.assignment();
    long stamp = latest == null || latest.stamp() < clock
        ? clock
        : Math.min(latest.stamp(), Long.MAX_VALUE - 1) + 1;
    return new Cell(Cell.Kind.ASSIGNMENT, stored(replaced, key), stamp, value, null);
  }

  /**
   * Continues this replica's run under a key, or starts one.
   *
   * @param total computes the run's new total from the previous one, which is null for a new run
   */
  CellEdit<S> contribute(Value key, Function<@Nullable Value, Value> total) {
    return contribute(key, WriteTimes.UNKNOWN, total);
  }

  /** Like {@link #contribute(Value, Function)}, and records the time. A key that does not exist starts without an expiry time. */
  CellEdit<S> contribute(Value key, long nowMs, Function<@Nullable Value, Value> total) {
    Slot slot = before.store().slot(key);
    if (slot != null && slot.hasExpiryCells()) {
      SlotExpiry expiry = SlotExpiry.of(slot);
      slot = remove(
          slot, slot.isExpired() || !slot.isVisible() ? expiry::covers : expiry.ended()::contains);
    }
    Live<Cell> own = slot == null ? null : slot.contributionOf(replica);
    if (own != null) {
      removed.add(own);
    }
    add(contribution(slot, key, nextDot(), nowMs, total));
    return this;
  }

  /** Replaces the expiry time of a key, if the key is visible. */
  CellEdit<S> expire(Value key, long nowMs, long timeMs) {
    Slot slot = before.store().slot(key);
    if (slot != null && slot.isVisible()) {
      SlotExpiry expiry = SlotExpiry.of(slot);
      if (slot.hasExpiryCells()) {
        remove(slot, slot.isExpired() ? expiry::covers : expiry::isOutdatedByNewExpiry);
      }
      add(SlotExpiry.cell(Objects.requireNonNull(slot.shown()), nowMs, timeMs));
      collectExpired(key, nowMs - MIN_RETENTION_MS);
    }
    return this;
  }

  private void collectExpired(Value changedKey, long cutoffMs) {
    List<Value> expired = before.store().dots().expiries > MAX_EXPIRED_KEYS
        ? before.store().schedule().dueBy(cutoffMs)
        : List.of();
    if (expired.size() > MAX_EXPIRED_KEYS) {
      for (Value key : expired.subList(0, COLLECTED_KEYS)) {
        if (!key.equals(changedKey)) {
          Slot slot = Objects.requireNonNull(before.store().slot(key));
          remove(slot, SlotExpiry.of(slot)::covers);
        }
      }
    }
  }

  /** Returns the cell that continues or starts the run of a dot's replica. */
  static Cell contribution(
      @Nullable Slot slot, Value key, Dot dot, long nowMs, Function<@Nullable Value, Value> total) {
    Live<Cell> own = slot == null ? null : slot.contributionOf(dot.replica());
    long run = own == null ? dot.sequence() : own.write().stamp();
    Value next = total.apply(own == null ? null : own.write().value());
    return new Cell(Cell.Kind.CONTRIBUTION, stored(slot, key), run, next, null, nowMs);
  }

  /**
   * Adds an amount to this replica's run under a key.
   *
   * @throws IllegalArgumentException if the amount is not a number
   */
  CellEdit<S> increment(Value key, Value amount) {
    return contribute(key, adding(amount));
  }

  /** Returns the function that adds an amount to the total of a run. */
  static Function<@Nullable Value, Value> adding(Value amount) {
    if (!Amounts.isNumber(amount)) {
      throw new IllegalArgumentException("the amount is not a number: " + amount);
    }
    return total -> Amounts.add(total == null ? Amounts.ZERO : total, amount);
  }

  /** Returns true if the cell can result from {@link #assign}, {@link #increment} or a removal. */
  static boolean isAssignmentOrAmount(Cell cell) {
    return cell.kind() == Cell.Kind.ASSIGNMENT || Amounts.isTotal(cell.value());
  }

  /** Removes everything under a key. */
  CellEdit<S> remove(Value key) {
    Slot slot = before.store().slot(key);
    if (slot != null) {
      remove(slot);
    }
    return this;
  }

  /** Removes the keys of an index from one rank up to, but not including, another. They must have only assignments. */
  CellEdit<S> removeAssigned(TableIndex<Cell> index, int from, int until) {
    int rank = from;
    for (long weight = 0;
        rank < until && rank - from < PageLimits.STEP_DOTS && weight < PageLimits.BATCH_BYTES;
        rank++) {
      List<Live<Cell>> cells = index.lives(rank);
      removed.addAll(cells);
      weight += cells.get(0).weight();
    }
    for (; rank < until; rank++) {
      if (bulk == null) {
        bulk = new RemovedDots(before.store().dots(), before.context());
      }
      index.dots(rank).forEach(bulk::add);
    }
    return this;
  }

  private void remove(Slot slot) {
    for (Live<Cell> cell : slot.cells()) {
      if (!staysAfterRemoval(slot, cell)) {
        removed.add(cell);
      }
      resetIfForeign(slot, cell);
    }
  }

  /** Removes some cells of a key. Returns the slot of the others. */
  private @Nullable Slot remove(Slot slot, Predicate<Live<Cell>> isRemoved) {
    for (Live<Cell> cell : slot.cells()) {
      if (isRemoved.test(cell)) {
        removed.add(cell);
        resetIfForeign(slot, cell);
      }
    }
    return slot.without(isRemoved);
  }

  /** Only its own replica knows that a run has ended. Until then, the run's latest reset must stay. */
  private boolean staysAfterRemoval(Slot slot, Live<Cell> cell) {
    Dot target = cell.write().cancelled();
    return target != null && !target.replica().equals(replica) && !slot.isSuperseded(cell.write());
  }

  private void resetIfForeign(Slot slot, Live<Cell> cell) {
    Cell write = cell.write();
    if (write.kind() == Cell.Kind.CONTRIBUTION
        && !cell.dot().replica().equals(replica)
        && slot.counts(cell)) {
      add(new Cell(Cell.Kind.RESET, write.key(), write.stamp(), write.value(), cell.dot()));
    }
  }

  private void add(Cell cell) {
    added.add(Live.of(nextDot(), cell));
  }

  /** Ends the edit. */
  Mutation<S> finish() {
    if (added.isEmpty() && removed.isEmpty()) {
      return new Mutation<>(before, before.emptyState());
    }
    List<Dot> covered = new ArrayList<>(removed.size() + added.size());
    if (before.store().hasResets()) {
      collectResets(covered);
    }
    removed.forEach(cell -> covered.add(cell.dot()));
    added.forEach(cell -> covered.add(cell.dot()));
    S state = before.withContent(before.store().with(removed, added), contextAfter());
    S delta = before.create(before.store().holding(added), CausalContext.of(covered));
    if (bulk == null) {
      return new Mutation<>(state, delta);
    }
    S removal = before.create(before.emptyStore(), bulk.toContext());
    return new Mutation<>(state.join(removal), delta.join(removal));
  }

  /** Removes some resets of runs that this replica has ended. The delta also covers their targets, which a peer may still have. */
  private void collectResets(List<Dot> covered) {
    for (Live<Cell> reset : before.store().resets().of(replica, firstSequence, COLLECTED_RESETS)) {
      Slot slot = before.store().slot(reset.write().key());
      Live<Cell> own = slot == null ? null : slot.contributionOf(replica);
      Dot target = reset.write().target();
      if ((own == null || !reset.write().resets(own))
          && target != null
          && before.context().contains(target)
          && before.store().dots().get(target) == null
          && !removed.contains(reset)) {
        removed.add(reset);
        covered.add(target);
      }
    }
  }

  /**
   * Ends an edit that has no other changes by removing all content. The delta has the whole context.
   *
   * @param successor is written instead; null for nothing
   */
  Mutation<S> replaceAll(@Nullable Cell successor) {
    List<Live<Cell>> rest = new ArrayList<>(1);
    if (before.store().hasRuns()) {
      resetAllRuns(rest);
    }
    if (successor != null) {
      add(successor);
    }
    rest.addAll(added);
    Cells store = before.store().holding(rest);
    CausalContext context = contextAfter();
    return new Mutation<>(before.withContent(store, context), before.create(store, context));
  }

  /**
   * Writes the resets of a deletion, and finds the earlier ones that stay. It stops if they would fill the heap. The other runs are then removed as by
   * {@link Crdt#delete}.
   */
  private void resetAllRuns(List<Live<Cell>> kept) {
    DecodedSize size = new DecodedSize();
    before.visitForeignRuns(replica, slot -> {
      for (Live<Cell> cell : slot.cells()) {
        resetIfForeign(slot, cell);
        size.add(cell);
      }
      return !size.isExcessive();
    });
    if (before.store().hasResets()) {
      before.store().resets().forEach(reset -> {
        if (!size.isExcessive()
            && staysAfterRemoval(
                requireNonNull(before.store().slot(reset.write().key())), reset)) {
          kept.add(reset);
          size.add(reset);
        }
      });
    }
  }

  private CausalContext contextAfter() {
    return added.isEmpty()
        ? before.context()
        : before
            .context()
            .join(CausalContext.of(
                new DotRange(replica, firstSequence, firstSequence + added.size() - 1)));
  }
}
