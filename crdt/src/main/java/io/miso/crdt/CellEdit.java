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

  /** Like {@link #removeRows}, for keys that have only assignments. */
  CellEdit<S> removeAssigned(TableIndex<Cell> index, int from, int until) {
    return removeRows(index, from, until, false);
  }

  /**
   * Removes the keys of an index from one rank up to, but not including, another. Of many keys it decodes only those that may need a reset.
   *
   * @throws TooLargeException if the delta would not fit into the heap
   */
  CellEdit<S> removeRows(TableIndex<Cell> index, int from, int until) {
    return removeRows(index, from, until, before.store().hasRuns());
  }

  private CellEdit<S> removeRows(TableIndex<Cell> index, int from, int until, boolean hasRuns) {
    int rank = from;
    for (long weight = 0;
        rank < until && until - from <= PageLimits.STEP_DOTS && weight < PageLimits.BATCH_BYTES;
        rank++) {
      Slot slot = Slot.of(index.lives(rank));
      remove(slot);
      weight += slot.first().weight();
    }
    if (rank < until) {
      bulk = bulk == null ? RemovedDots.exactly() : bulk;
      removeInBulk(index, rank, until, hasRuns, bulk);
    }
    return this;
  }

  private void removeInBulk(
      TableIndex<Cell> index, int from, int until, boolean hasRuns, RemovedDots all) {
    DecodedSize resets = new DecodedSize();
    for (int rank = from; rank < until; rank++) {
      List<Dot> dots = index.dots(rank);
      if (!hasRuns || (dots.size() == 1 && dots.get(0).replica().equals(replica))) {
        dots.forEach(all::add);
        continue;
      }
      Slot slot = Slot.of(index.lives(rank));
      for (Live<Cell> cell : slot.cells()) {
        if (!staysAfterRemoval(slot, cell)) {
          all.add(cell.dot());
        }
        if (resetIfForeign(slot, cell)) {
          resets.reserve(cell.weight());
        }
      }
    }
  }

  /** Lets the removal of rows cover dead dots too. The caller must add their successors to the delta; see {@link RemovedDots#withGaps}. */
  CellEdit<S> coveringGaps() {
    bulk = RemovedDots.withGaps(before);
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

  /** Returns true if it has written a reset. */
  private boolean resetIfForeign(Slot slot, Live<Cell> cell) {
    Cell write = cell.write();
    boolean isNeeded = write.kind() == Cell.Kind.CONTRIBUTION
        && !cell.dot().replica().equals(replica)
        && slot.counts(cell);
    if (isNeeded) {
      add(new Cell(Cell.Kind.RESET, write.key(), write.stamp(), write.value(), cell.dot()));
    }
    return isNeeded;
  }

  private void add(Cell cell) {
    added.add(Live.of(nextDot(), cell));
  }

  /** Ends the edit. */
  Mutation<S> finish() {
    if (bulk != null) {
      return finishWith(bulk.toContext());
    }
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
    return new Mutation<>(
        state, before.create(before.store().holding(added), CausalContext.of(covered)));
  }

  /** Ends an edit that also removes the dots of a context, of which none is in {@link #removed}. */
  private Mutation<S> finishWith(CausalContext removal) {
    StoreEdit<Cells, Cell> rest = new StoreEdit<>(
        before.store().join(before.context(), before.emptyStore(), removal, Store.Changes.IGNORED));
    removed.forEach(rest::remove);
    added.forEach(rest::add);
    CausalContext covered =
        removal.join(CausalContext.of(removed.stream().map(Live::dot).toList())).join(addedDots());
    return new Mutation<>(
        before.withContent(rest.apply(), contextAfter()),
        before.create(before.store().holding(added), covered));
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
   * Ends an edit that has no other changes by removing all content. The delta has the whole context, except for resets that are too many to repeat.
   *
   * @param successor is written instead; null for nothing
   * @param maxBytes the heap for the resets
   * @throws TooLargeException if the resets of other nodes' runs need more
   */
  Mutation<S> replaceAll(@Nullable Cell successor, long maxBytes) {
    List<Live<Cell>> rest = new ArrayList<>(1);
    boolean repeatsResets = true;
    if (before.store().hasRuns()) {
      resetAllRuns(maxBytes);
      repeatsResets = findStayingResets(rest, maxBytes / 2);
    }
    if (successor != null) {
      add(successor);
    }
    if (!repeatsResets) {
      return finishWith(before.context().minus(before.store().resets().dots()));
    }
    rest.addAll(added);
    Cells store = before.store().holding(rest);
    CausalContext context = contextAfter();
    return new Mutation<>(before.withContent(store, context), before.create(store, context));
  }

  /** This node continues no run of its earlier replica ids, so those runs get their resets only if all fit. */
  private void resetAllRuns(long maxBytes) {
    boolean mayAllFit = DecodedSize.of(before.store().contributions(), 0) <= maxBytes;
    if (!(mayAllFit && tryResetRuns(writer -> !writer.equals(replica), maxBytes))
        && !tryResetRuns(writer -> !writer.hasNodeOf(replica), maxBytes)) {
      throw TooLargeException.ofDeletion();
    }
  }

  /** Returns false, and writes nothing, if the resets of the writers' runs need more heap. */
  private boolean tryResetRuns(Predicate<ReplicaId> writers, long maxBytes) {
    DecodedSize size = new DecodedSize();
    before.visitRuns(writers, slot -> {
      for (Live<Cell> cell : slot.cells()) {
        if (writers.test(cell.dot().replica()) && resetIfForeign(slot, cell)) {
          size.add(cell);
        }
      }
      return !size.exceeds(maxBytes);
    });
    if (size.exceeds(maxBytes)) {
      added.clear();
    }
    return !size.exceeds(maxBytes);
  }

  /** Adds the earlier resets that outlast a deletion to a list. Returns false if they need more heap. */
  private boolean findStayingResets(List<Live<Cell>> staying, long maxBytes) {
    if (!before.store().hasResets()) {
      return true;
    }
    if (DecodedSize.of(before.store().dots().resets, 0) > maxBytes) {
      return false;
    }
    DecodedSize size = new DecodedSize();
    for (Live<Cell> reset : before.store().resets().all()) {
      if (staysAfterRemoval(requireNonNull(before.store().slot(reset.write().key())), reset)) {
        staying.add(reset);
        size.add(reset);
      }
      if (size.exceeds(maxBytes)) {
        return false;
      }
    }
    return true;
  }

  private CausalContext contextAfter() {
    return added.isEmpty() ? before.context() : before.context().join(addedDots());
  }

  private CausalContext addedDots() {
    return added.isEmpty()
        ? CausalContext.empty()
        : CausalContext.of(new DotRange(replica, firstSequence, firstSequence + added.size() - 1));
  }
}
