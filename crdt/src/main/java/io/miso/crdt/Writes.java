package io.miso.crdt;

import io.miso.crdt.Store.Changes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of live dots with their values, and an index from each value back to its dots.
 *
 * <p>Following Almeida, Shoker and Baquero 2018, this one store serves as a function from dots to
 * values (a register), a map from values to sets of dots (a set, read through the index), and a set
 * of dots (a flag, whose dots all write the same value). Lookup, addition and removal are O(log n),
 * and a run of dots is found without a scan.
 */
final class Writes<W extends Write<W>> extends Store<Writes<W>> {

  private static final Writes<?> EMPTY = new Writes<>(Dots.empty(), Trie.empty(), 0, 0, null);
  private static final long DOT_WEIGHT = 6;

  private final Dots<Live<W>> dots;

  /** Null if a store of one dot was created without an index, which saves hashing the value. */
  private final @Nullable Trie<IndexedValue> terms;

  private final long weight;
  private final int away; // the number of terms that a live dot marks as removed
  private final @Nullable Ordering<IndexedValue, Value> ordering;

  /** @param before the ordering of the store that this one derives from */
  private Writes(
      Dots<Live<W>> dots,
      @Nullable Trie<IndexedValue> terms,
      long weight,
      int away,
      @Nullable Ordering<IndexedValue, Value> before) {
    this.dots = dots;
    this.terms = terms;
    this.weight = weight;
    this.away = away;
    this.ordering = terms == null ? null : Ordering.after(before, terms.count());
  }

  @SuppressWarnings("unchecked") // it has no writes of any type
  static <W extends Write<W>> Writes<W> empty() {
    return (Writes<W>) EMPTY;
  }

  static <W extends Write<W>> Writes<W> of(Dot dot, W write) {
    return of(Live.of(dot, write));
  }

  private static <W extends Write<W>> Writes<W> of(Live<W> only) {
    W write = only.write();
    return new Writes<>(
        Dots.of(only), null, write.weight() + DOT_WEIGHT, write.takesAway() ? 1 : 0, null);
  }

  private Live<W> only() {
    return Objects.requireNonNull(dots.only());
  }

  /** Returns the index, and builds it if there is none. */
  private Trie<IndexedValue> index() {
    if (terms != null) {
      return terms;
    }
    Live<W> only = only();
    return Trie.<IndexedValue>empty()
        .plus(IndexedValue.of(only.termHash(), only.write().term(), only.dot()));
  }

  static <W extends Write<W>> Writes<W> of(Map<Dot, W> writes) {
    List<Live<W>> live = new ArrayList<>(writes.size());
    writes.forEach((dot, write) -> live.add(Live.of(dot, write)));
    live.sort((one, other) -> one.dot().compareTo(other.dot()));
    return ofAscending(live);
  }

  /** Builds both trees once, which is cheaper than adding one write after the other. */
  private static <W extends Write<W>> Writes<W> ofAscending(List<Live<W>> live) {
    if (live.size() < 2) {
      return live.isEmpty() ? empty() : of(live.get(0));
    }
    List<IndexedValue> terms = new ArrayList<>(live.size());
    Set<Value> away = new HashSet<>();
    long weight = 0;
    for (Live<W> each : live) {
      Value value = each.write().term();
      terms.add(IndexedValue.of(each.termHash(), value, each.dot()));
      weight += each.write().weight() + DOT_WEIGHT;
      if (each.write().takesAway()) {
        away.add(value);
      }
    }
    terms.sort((one, other) -> Long.compareUnsigned(one.key(), other.key())); // stable
    List<IndexedValue> merged = new ArrayList<>(terms.size());
    for (int from = 0, to = 0; from < terms.size(); from = to) {
      while (to < terms.size() && terms.get(to).key() == terms.get(from).key()) {
        to++;
      }
      merged.add(to == from + 1 ? terms.get(from) : IndexedValue.merged(terms.subList(from, to)));
    }
    return new Writes<>(
        Dots.ofAscending(live), Trie.ofAscending(merged), weight, away.size(), null);
  }

  private Writes<W> plus(Live<W> live) {
    if (dots.isEmpty()) {
      return of(live);
    }
    Trie<IndexedValue> index = index();
    Value value = live.write().term();
    long key = live.termHash();
    return new Writes<>(
        dots.plus(live),
        index.plus(IndexedValue.with(index.get(key), key, value, live.dot())),
        weight + live.write().weight() + DOT_WEIGHT,
        away + (live.write().takesAway() && !isAway(value) ? 1 : 0),
        ordering);
  }

  private Writes<W> minus(Dot dot) {
    Live<W> live = dots.get(dot);
    if (live == null) {
      return this;
    }
    if (dots.size() == 1) {
      return empty();
    }
    Trie<IndexedValue> index = index();
    Value value = live.write().term();
    long key = live.termHash();
    IndexedValue rest = IndexedValue.without(index.get(key), key, value, dot);
    Writes<W> left = new Writes<>(
        dots.minus(dot),
        rest == null ? index.minus(key) : index.plus(rest),
        weight - live.write().weight() - DOT_WEIGHT,
        away,
        ordering);
    return live.write().takesAway() && !left.isAway(value) ? left.withAway(away - 1) : left;
  }

  private Writes<W> withAway(int fewer) {
    return new Writes<>(dots, terms, weight, fewer, ordering);
  }

  /** Returns true if a live dot marks the term as removed. */
  boolean isAway(Value value) {
    for (Dot dot : dotsOf(value)) {
      W write = get(dot);
      if (write != null && write.takesAway()) {
        return true;
      }
    }
    return false;
  }

  @Override
  Writes<W> join(
      CausalContext mine, Writes<W> theirs, CausalContext theirContext, Changes changes) {
    if (theirContext.isEmpty()) {
      return this;
    }
    Live<W> ours = dots.only();
    Live<W> next = theirs.dots.only();
    // An assignment to a register: their write is new, and has observed ours.
    if (ours != null
        && next != null
        && !next.dot().equals(ours.dot())
        && !mine.contains(next.dot())
        && theirContext.contains(next.dot())
        && theirContext.contains(ours.dot())) {
      changes.remove(ours.dot());
      changes.add(next);
      return theirs;
    }
    return joinByRanges(mine, theirs, theirContext, changes);
  }

  private Writes<W> joinByRanges(
      CausalContext mine, Writes<W> theirs, CausalContext theirContext, Changes changes) {
    DotComparison<W> comparison = DotComparison.of(dots, mine, theirs.dots, theirContext);
    Writes<W> joined = this;
    for (Live<W> live : comparison.removed()) {
      joined = joined.minus(live.dot());
      changes.remove(live.dot());
    }
    for (Live<W> live : comparison.added()) {
      joined = joined.plus(live);
      changes.add(live);
    }
    return joined;
  }

  @Override
  Writes<W> deleted() {
    return empty();
  }

  @Override
  Writes<W> within(CausalContext part) {
    List<Live<W>> found = new ArrayList<>();
    for (DotRange range : part.ranges()) {
      dots.within(range).forEachRemaining(found::add);
    }
    return ofAscending(found);
  }

  @Override
  Writes<W> without(Set<ReplicaId> replicas, CausalContext rest) {
    return within(rest);
  }

  @Override
  Writes<W> stamped(ReplicaId writer, long timeMs) {
    long[] times = new long[dots.size()];
    int index = 0;
    for (Live<W> live : dots) {
      times[index++] = live.dot().replica().equals(writer) ? timeMs : live.timeMs();
    }
    return withEntryTimes(times);
  }

  @Override
  long[] entryTimes() {
    long[] times = new long[dots.size()];
    int index = 0;
    for (Live<W> live : dots) {
      times[index++] = live.timeMs();
    }
    return times;
  }

  @Override
  Writes<W> withEntryTimes(long[] times) {
    List<Live<W>> timed = new ArrayList<>(times.length);
    for (Live<W> live : dots) {
      timed.add(live.at(times[timed.size()]));
    }
    return new Writes<>(Dots.ofAscending(timed), terms, weight, away, ordering);
  }

  @Override
  WriteTimes lastWrites() {
    WriteTimes last = WriteTimes.NONE;
    for (Live<W> live : dots) {
      last = last.with(live.dot().replica(), live.timeMs());
    }
    return last;
  }

  /** Returns the dots that wrote a value, in order; empty if the value is absent. */
  Collection<Dot> dotsOf(Value value) {
    if (terms == null) {
      return only().write().term().equals(value) ? List.of(only().dot()) : List.of();
    }
    return IndexedValue.dots(terms.get(value.hash()), value);
  }

  @Nullable
  W get(Dot dot) {
    Live<W> live = dots.get(dot);
    return live == null ? null : live.write();
  }

  /** Returns the number of distinct values that no live dot marks as removed. */
  int shownCount() {
    return termCount() - away;
  }

  /** Returns the number of distinct values. */
  int termCount() {
    return terms == null ? 1 : terms.count();
  }

  /** Returns an arbitrary value, if there is one. */
  Optional<Value> anyTerm() {
    if (terms == null) {
      return Optional.of(only().write().term());
    }
    Iterator<IndexedValue> first = terms.iterator();
    return first.hasNext() ? Optional.of(first.next().value()) : Optional.empty();
  }

  /** Returns the distinct values in the order of their hashes. No write may be a removal marker. */
  HashOrder<IndexedValue> byHash() {
    return new HashOrder<>(index(), value -> true);
  }

  /** Returns the distinct values in an unspecified order. */
  List<Value> terms() {
    List<Value> values = new ArrayList<>(termCount());
    for (IndexedValue first : index()) {
      Collisions.forEach(first, term -> values.add(term.value()));
    }
    return values;
  }

  /** See {@link WritesCrdt#forEachChanged}. */
  void forEachChanged(Writes<W> before, Consumer<Value> action) {
    // An index that is built on demand shares no entries with another, so compare the dots.
    boolean shared = terms != null && before.terms != null;
    Collisions.forEachChanged(before.index(), index(), term -> {
      if (shared || !livesOf(term.value()).equals(before.livesOf(term.value()))) {
        action.accept(term.value());
      }
    });
  }

  private List<Live<W>> livesOf(Value value) {
    return dotsOf(value).stream()
        .map(dot -> Objects.requireNonNull(dots.get(dot)))
        .toList();
  }

  /** Returns the distinct values in canonical order; see {@link Ordering}. */
  List<Value> orderedTerms() {
    return terms == null
        ? Collections.singletonList(only().write().term())
        : Ordering.names(ordering, terms);
  }

  @Override
  Writes<W> countersBeyond(Summary peer) {
    return empty();
  }

  @Override
  List<Writes<W>> counterParts(long partWeight) {
    return List.of();
  }

  @Override
  long weightOf(Dot dot) {
    W write = get(dot);
    return write == null ? 0 : write.weight() + DOT_WEIGHT;
  }

  @Override
  Dots<Live<W>> dots() {
    return dots;
  }

  @Override
  boolean isLive() {
    return !dots.isEmpty();
  }

  @Override
  long weight() {
    return weight;
  }

  @Override
  int breadth() {
    return dots.size();
  }

  @Override
  public boolean equals(Object other) {
    return this == other || (other instanceof Writes<?> that && dots.hasSameEntries(that.dots));
  }

  @Override
  public int hashCode() {
    return Long.hashCode(dots.sum());
  }

  @Override
  public String toString() {
    return dots.toString();
  }
}
