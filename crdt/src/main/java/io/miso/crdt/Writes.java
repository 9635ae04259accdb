package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An immutable set of live dots with their values.
 *
 * <p>Following Almeida, Shoker and Baquero 2018, this one store serves as a function from dots to values (a register), a map from values to sets of dots
 * (a set, read by key), and a set of dots (a flag, whose dots all write the same value).
 */
final class Writes<W extends Write<W>> extends LiveStore<Writes<W>, W> {
  private static final Writes<?> EMPTY =
      new Writes<>(new ListedTable<Value>(new SetLayout<>(), List.of()));

  /** A value is visible unless a live dot marks it as removed. */
  private static final class SetLayout<W extends Write<W>> implements Layout<W> {
    @Override
    public boolean isVisible(List<Live<W>> lives, long timeMs) {
      for (int i = 0; i < lives.size(); i++) {
        if (lives.get(i).write().takesAway()) {
          return false;
        }
      }
      return true;
    }

    @Override
    public List<byte[]> secondaryKeys(List<Live<W>> lives) {
      return List.of();
    }

    @Override
    public boolean isScanned() {
      return true;
    }
  }

  private Writes(LiveTable<W> table) {
    super(table);
  }

  @Override
  Writes<W> create(LiveTable<W> content) {
    return new Writes<>(content);
  }

  @SuppressWarnings("unchecked") // it has no writes of any type
  static <W extends Write<W>> Writes<W> empty() {
    return (Writes<W>) EMPTY;
  }

  static <W extends Write<W>> Writes<W> of(Dot dot, W write) {
    return Writes.<W>empty().holding(Live.of(dot, write));
  }

  static <W extends Write<W>> Writes<W> of(Map<Dot, W> writes) {
    List<Live<W>> lives = new ArrayList<>(writes.size());
    writes.forEach((dot, write) -> lives.add(Live.of(dot, write)));
    return Writes.<W>empty().holding(lives);
  }

  @Override
  Writes<W> join(
      CausalContext mine, Writes<W> theirs, CausalContext theirContext, Changes changes) {
    if (theirContext.isEmpty()) {
      return this;
    }
    Live<W> ours = dots().only();
    Live<W> next = theirs.dots().only();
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
    return super.join(mine, theirs, theirContext, changes);
  }

  @Override
  Writes<W> stamped(ReplicaId writer, long timeMs) {
    long[] times = new long[size()];
    int index = 0;
    for (Live<W> live : dots()) {
      times[index++] = live.dot().replica().equals(writer) ? timeMs : live.timeMs();
    }
    return withEntryTimes(times);
  }

  @Override
  long[] entryTimes() {
    long[] times = new long[size()];
    int index = 0;
    for (Live<W> live : dots()) {
      times[index++] = live.timeMs();
    }
    return times;
  }

  @Override
  Writes<W> withEntryTimes(long[] times) {
    List<Live<W>> timed = new ArrayList<>(times.length);
    for (Live<W> live : dots()) {
      timed.add(live.at(times[timed.size()]));
    }
    return holding(timed);
  }

  @Override
  WriteTimes lastWrites() {
    WriteTimes last = WriteTimes.NONE;
    for (Live<W> live : dots()) {
      last = last.with(live.dot().replica(), live.timeMs());
    }
    return last;
  }

  /** Returns the dots that wrote a value, in order; empty if the value is absent. */
  Collection<Dot> dotsOf(Value value) {
    List<Live<W>> lives = indexed().lives(value);
    return new LazyList<>(lives.size(), i -> lives.get(i).dot());
  }

  /** Returns true if a live dot marks the value as removed. */
  boolean isAway(Value value) {
    return !dots().layout.isVisible(indexed().lives(value), LiveTable.NO_TIME);
  }

  /** Returns the number of distinct values that no live dot marks as removed. */
  int shownCount() {
    return indexed().visibleKeys();
  }

  /** Returns the number of distinct values. */
  int termCount() {
    return size() < 2 ? size() : indexed().byKey().size();
  }

  /** Returns an arbitrary value, if there is one. */
  Optional<Value> anyTerm() {
    return size() == 0
        ? Optional.empty()
        : Optional.of(dots().iterator().next().write().term());
  }

  /** Returns a copy of the distinct values. */
  List<Value> terms() {
    indexed().requireDecodable();
    return new ArrayList<>(orderedTerms());
  }

  /** Returns a view of the distinct values in canonical order. */
  List<Value> orderedTerms() {
    Live<W> only = dots().only();
    return only == null ? sortedKeys() : Collections.singletonList(only.write().term());
  }

  @Override
  boolean isLive() {
    return size() > 0;
  }
}
