package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Scan;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Op.What.Range;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.proxy.PageIterator.Fetched;
import java.util.Iterator;
import java.util.concurrent.CompletionStage;

/** Reads a set's elements or a map's keys page by page. */
record BoundScan<E>(Place place, ElementType<E> type, Range range) implements Scan<E> {

  static <E> Scan<E> of(Place place, ElementType<E> type) {
    return new BoundScan<>(place, type, new Range(null, null, ""));
  }

  @Override
  public Scan<E> from(E first) {
    return with(new Range(
        type.encode(first), range.until(), range.prefix(), range.reverse(), range.limit()));
  }

  @Override
  public Scan<E> until(E end) {
    return with(
        new Range(range.from(), type.encode(end), range.prefix(), range.reverse(), range.limit()));
  }

  @Override
  public Scan<E> startingWith(String prefix) {
    return with(new Range(range.from(), range.until(), prefix, range.reverse(), range.limit()));
  }

  @Override
  public Scan<E> reverse() {
    return with(new Range(range.from(), range.until(), range.prefix(), true, range.limit()));
  }

  @Override
  public Scan<E> limit(int n) {
    return with(new Range(
        range.from(), range.until(), range.prefix(), range.reverse(), Arguments.limit(n)));
  }

  private Scan<E> with(Range other) {
    return new BoundScan<>(place, type, other);
  }

  @Override
  public Iterator<E> iterator() {
    if (type instanceof EvolvingType<E> evolving) {
      return new TimeOrderIterator<>(
          place, evolving, range, asked -> place.blocking().read(page(asked)));
    }
    return new PageIterator<Range, Element, E>(
        place.way(), range, this::fetch, element -> place.one(element, type));
  }

  private CompletionStage<Fetched<Range, Element>> fetch(Range asked) {
    return page(asked).thenApply(page -> fetched(asked, page));
  }

  /** A node of an earlier release returns the whole value instead of a page. */
  private CompletionStage<OpResult.Range> page(Range asked) {
    return place.ask(
        asked, answer -> answer instanceof OpResult.Range page ? page : asked.of(answer));
  }

  private static Fetched<Range, Element> fetched(Range asked, OpResult.Range page) {
    int count = page.values().size();
    if (page.next() == null || (asked.limit() > 0 && count >= asked.limit())) {
      return new Fetched<>(page.values(), null);
    }
    int limit = asked.limit() == 0 ? 0 : asked.limit() - count;
    return new Fetched<>(
        page.values(),
        asked.reverse()
            ? new Range(asked.from(), page.next(), asked.prefix(), true, limit)
            : new Range(page.next(), asked.until(), asked.prefix(), false, limit));
  }
}
