package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.ElementOrder;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Op.What.Range;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.TimeField;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Scans elements that may contain times. Nodes sort a time that is stored as a number before all strings, so this splits the range between the two forms, and merges the pages. A second pass reads the elements whose first time is displaced. See ADR 0054.
 *
 * <p>Invariant: the unread ranges of a pass are disjoint, and no element of a range precedes that range's key.
 */
final class TimeOrderIterator<E> implements Iterator<E> {

  /** How far a string can sort from its time: the largest offset, and a minute for omitted seconds. */
  private static final long MAX_DISPLACEMENT_MS = (18 * 60 + 1) * 60_000L;

  private static final int MILLISECOND_LENGTH = "2027-01-02T08:00:00.000".length();

  private sealed interface Pending<E> {
    Element key();
  }

  /** @param value null if the element cannot be decoded */
  private record Loaded<E>(
      Element key, Element stored, @Nullable E value, List<TimeField> times) implements Pending<E> {
    boolean isDisplaced() {
      return !times.isEmpty() && times.get(0).isDisplacedIn(stored);
    }
  }

  private record Unread<E>(Element key, Interval interval) implements Pending<E> {}

  /** A half-open range of elements; null is unbounded. */
  private record Interval(@Nullable Element from, @Nullable Element until, boolean ofDisplaced) {
    Interval(@Nullable Element from, @Nullable Element until) {
      this(from, until, false);
    }

    Interval above(Element bound) {
      return from == null || isLess(from, bound) ? new Interval(bound, until, ofDisplaced) : this;
    }

    Interval below(Element bound) {
      return until == null || isLess(bound, until) ? new Interval(from, bound, ofDisplaced) : this;
    }

    boolean isEmpty() {
      return from != null && until != null && !isLess(from, until);
    }

    boolean contains(Element element) {
      return (from == null || !isLess(element, from)) && (until == null || isLess(element, until));
    }

    private static boolean isLess(Element one, Element other) {
      return ElementOrder.INSTANCE.compare(one, other) < 0;
    }
  }

  private final Place place;
  private final EvolvingType<E> type;
  private final Range range;
  private final Function<Range, OpResult.Range> fetch;
  private final Interval keys;
  private final List<Loaded<E>> limits;
  private final Queue<Pending<E>> queue;
  private final Deque<Interval> unopened = new ArrayDeque<>();

  /** Null once it has started, or the node has ruled it out. A scan that meets no time does not need it. */
  private @Nullable Interval secondPass;

  private long loadedCount;
  private long returnedCount;

  TimeOrderIterator(
      Place place, EvolvingType<E> type, Range range, Function<Range, OpResult.Range> fetch) {
    this.place = place;
    this.type = type;
    this.range = range;
    this.fetch = fetch;
    Comparator<Pending<E>> ascending = Comparator.comparing(Pending::key, ElementOrder.INSTANCE);
    this.queue = new PriorityQueue<>((range.reverse() ? ascending.reversed() : ascending)
        .thenComparing(each -> each instanceof Unread));
    Loaded<E> first = range.from() == null ? null : load(range.from());
    Loaded<E> end = range.until() == null ? null : load(range.until());
    this.keys = new Interval(first == null ? null : first.key(), end == null ? null : end.key());
    for (Interval lower : from(first)) {
      unopened.addAll(until(lower, end));
    }
    secondPass =
        new Interval(widened(first, -MAX_DISPLACEMENT_MS), widened(end, MAX_DISPLACEMENT_MS), true);
    this.limits = Stream.of(first, end).filter(Objects::nonNull).toList();
  }

  private @Nullable Element widened(@Nullable Loaded<E> limit, long millis) {
    if (limit == null) {
      return null;
    }
    return limit.times().isEmpty()
        ? limit.stored()
        : bound(limit, limit.times().get(0).shifted(millis).sortable());
  }

  private void startSecondPassFor(Loaded<E> element) {
    if (secondPass != null && !element.times().isEmpty()) {
      unopened.add(secondPass);
      secondPass = null;
    }
  }

  /** Returns the ranges that can hold the elements from a bound on. */
  private List<Interval> from(@Nullable Loaded<E> first) {
    if (first == null || first.times().isEmpty()) {
      return List.of(new Interval(range.from(), null));
    }
    TimeField time = first.times().get(0);
    return List.of(
        new Interval(bound(first, time.number()), bound(first, TimeField.MIN_TEXT)),
        new Interval(bound(first, time.shifted(0).sortable()), null));
  }

  /** Returns the parts of a range that can hold the elements before a bound. */
  private List<Interval> until(Interval all, @Nullable Loaded<E> end) {
    if (end == null || end.times().isEmpty()) {
      return List.of(end == null ? all : all.below(end.stored()));
    }
    TimeField time = end.times().get(0);
    return List.of(
        all.below(bound(end, time.shifted(1).number())),
        all.above(bound(end, TimeField.MIN_TEXT))
            .below(bound(end, time.shifted(1).sortable())));
  }

  @Override
  public boolean hasNext() {
    if (range.limit() > 0 && returnedCount >= range.limit()) {
      return false;
    }
    while (!unopened.isEmpty() || queue.peek() instanceof Unread) {
      if (unopened.isEmpty()) {
        unopened.add(((Unread<E>) queue.remove()).interval());
      }
      readPage(unopened.element()); // stays queued if the read fails, so that the caller can retry
      unopened.remove();
    }
    return !queue.isEmpty();
  }

  @Override
  public E next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    returnedCount++;
    Loaded<E> next = (Loaded<E>) queue.remove();
    return next.value() != null ? next.value() : place.one(next.stored(), type);
  }

  private void readPage(Interval interval) {
    if (interval.isEmpty()) {
      return;
    }
    // One further element usually settles the order. If it does not, the pages grow.
    int limit =
        range.limit() == 0 ? 0 : (int) Math.min(Integer.MAX_VALUE, loadedCount + range.limit() + 1);
    OpResult.Range page = fetch.apply(new Range(
        interval.from(),
        interval.until(),
        range.prefix(),
        range.reverse(),
        limit,
        interval.ofDisplaced()));
    List<Loaded<E>> loaded = page.values().stream().map(this::load).toList();
    loadedCount += loaded.size();
    if (!page.hasDisplacedTimes()) {
      secondPass = null;
    }
    Stream.concat(limits.stream(), loaded.stream()).forEach(this::startSecondPassFor);
    loaded.stream()
        .filter(each -> each.isDisplaced() == interval.ofDisplaced() && keys.contains(each.key()))
        .forEach(queue::add);
    if (page.next() != null) {
      defer(
          range.reverse() ? interval.below(page.next()) : interval.above(page.next()),
          loaded.get(loaded.size() - 1));
    }
  }

  /** Queues the rest of a range, split where the first time of the last element changes its form. */
  private void defer(Interval rest, Loaded<E> last) {
    if (last.times().isEmpty()) {
      queue.add(new Unread<>(last.key(), rest));
      return;
    }
    TimeField time = last.times().get(0);
    boolean isText = time.path().in(last.stored()) instanceof String;
    Element reached = bound(last, reached(last, rest.ofDisplaced()));
    Element start = bound(last, range.reverse() ? TimeField.MAX_TEXT : TimeField.MIN_TEXT);
    Element split = bound(last, TimeField.MIN_TEXT);
    queue.add(new Unread<>(isText ? start : reached, rest.below(split)));
    queue.add(new Unread<>(isText ? reached : start, rest.above(split)));
  }

  /** Returns a time that no unread time of a pass precedes, among those in the form of the last one. */
  private String reached(Loaded<E> last, boolean ofDisplaced) {
    TimeField time = last.times().get(0);
    if (last.isDisplaced() && !ofDisplaced) {
      String text = String.valueOf(time.path().in(last.stored()));
      return text.substring(0, Math.min(text.length(), MILLISECOND_LENGTH))
          + (range.reverse() ? "~" : "");
    }
    // The last element and an unread one can be displaced in opposite directions.
    long marginMs = ofDisplaced ? (last.isDisplaced() ? 2 : 1) * MAX_DISPLACEMENT_MS : 0;
    return time.shifted(range.reverse() ? 1 + marginMs : -marginMs).sortable();
  }

  private Element bound(Loaded<E> element, Object firstTime) {
    return element.times().get(0).path().bound(element.stored(), firstTime);
  }

  private Loaded<E> load(Element stored) {
    try {
      E value = type.decode(stored);
      List<TimeField> times = type.times(value).stream()
          .filter(time -> time.path().in(stored) != null)
          .toList();
      return new Loaded<>(TimeField.sortKey(stored, times), stored, value, times);
    } catch (MisoException.WrongType | MisoException.InvalidRequest e) {
      return new Loaded<>(
          stored, stored, null, List.of()); // next() decodes it again, and reports the error
    }
  }
}
