package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Scan;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Reads a set's elements or a map's keys page by page. */
record BoundScan<E>(Place place, ElementType<E> type, Op.What.Range range) implements Scan<E> {

  BoundScan(Place place, ElementType<E> type) {
    this(place, type, new Op.What.Range(null, null, ""));
  }

  @Override
  public Scan<E> from(E first) {
    return with(new Op.What.Range(type.encode(first), range.until(), range.prefix()));
  }

  @Override
  public Scan<E> until(E end) {
    return with(new Op.What.Range(range.from(), type.encode(end), range.prefix()));
  }

  @Override
  public Scan<E> startingWith(String prefix) {
    return with(new Op.What.Range(range.from(), range.until(), prefix));
  }

  private Scan<E> with(Op.What.Range other) {
    return new BoundScan<>(place, type, other);
  }

  @Override
  public Iterator<E> iterator() {
    return new Parts();
  }

  private final class Parts implements Iterator<E> {

    private Iterator<Element> part = Collections.emptyIterator();

    /** The range of the next request; null after the last page. */
    private Op.What.@Nullable Range rest = range;

    @Override
    public boolean hasNext() {
      while (!part.hasNext() && rest != null) {
        OpResult.Range told = place.blocking().read(place.ask(rest, this::range));
        part = told.values().iterator();
        rest = told.next() == null
            ? null
            : new Op.What.Range(told.next(), range.until(), range.prefix());
      }
      return part.hasNext();
    }

    /** Extracts the page. A node of an earlier release returns the whole value instead. */
    private OpResult.Range range(OpResult answer) {
      return answer instanceof OpResult.Range told ? told : range.of(answer);
    }

    @Override
    public E next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return place.one(part.next(), type);
    }
  }
}
