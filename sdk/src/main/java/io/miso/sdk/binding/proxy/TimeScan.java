package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Scan;
import io.miso.sdk.binding.ElementOrder;
import io.miso.sdk.binding.EvolvingType;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Scans a set or map of times. Release 0.5 stored some times as numbers, which nodes sort before all strings, so this merges a scan of the numbers with a scan of the strings.
 */
record TimeScan<E>(
    Place place,
    EvolvingType<E> type,
    Scan<Element> numbers,
    Scan<Element> strings,
    boolean isReverse,
    int maxCount)
    implements Scan<E> {

  private static final Element LEAST_STRING = Element.of("");

  /** Greater than every time whose year has four digits. */
  private static final Element FAR_FUTURE = Element.of(":");

  static <E> Scan<E> of(Place place, EvolvingType<E> type) {
    Scan<Element> all = BoundScan.of(place, ElementType.ELEMENT);
    return new TimeScan<>(
        place, type, all.until(LEAST_STRING), all.from(LEAST_STRING), false, Integer.MAX_VALUE);
  }

  @Override
  public Scan<E> from(E first) {
    return with(numbers.from(type.asNumber(first)), strings.from(bound(first)));
  }

  @Override
  public Scan<E> until(E end) {
    return with(numbers.until(type.asNumber(end)), strings.until(bound(end)));
  }

  @Override
  public Scan<E> startingWith(String prefix) {
    return with(numbers.startingWith(prefix), strings.startingWith(prefix));
  }

  @Override
  public Scan<E> reverse() {
    return new TimeScan<>(place, type, numbers.reverse(), strings.reverse(), true, maxCount);
  }

  @Override
  public Scan<E> limit(int n) {
    return new TimeScan<>(place, type, numbers.limit(n), strings.limit(n), isReverse, n);
  }

  private Scan<E> with(Scan<Element> someNumbers, Scan<Element> someStrings) {
    return new TimeScan<>(place, type, someNumbers, someStrings, isReverse, maxCount);
  }

  /** Allows for bounds such as {@code Instant.MAX}, whose encoding does not start with a digit. */
  private Element bound(E time) {
    if (type.encode(time) instanceof Element.Text text
        && Character.isDigit(text.value().charAt(0))) {
      return text;
    }
    return type.asNumber(time).asNumber().doubleValue() > 0 ? FAR_FUTURE : LEAST_STRING;
  }

  @Override
  public Iterator<E> iterator() {
    return new Merge();
  }

  private final class Merge implements Iterator<E> {
    private final Iterator<Element> moreNumbers = numbers.iterator();
    private final Iterator<Element> moreStrings = strings.iterator();
    private @Nullable E number;
    private @Nullable E string;
    private int count;

    @Override
    public boolean hasNext() {
      return count < maxCount
          && (number != null || string != null || moreNumbers.hasNext() || moreStrings.hasNext());
    }

    @Override
    public E next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      number = head(number, moreNumbers);
      string = head(string, moreStrings);
      count++;
      E next;
      if (number != null && (string == null || precedes(number, string))) {
        next = number;
        number = null;
      } else {
        next = Objects.requireNonNull(string);
        string = null;
      }
      return next;
    }

    private @Nullable E head(@Nullable E known, Iterator<Element> more) {
      return known == null && more.hasNext() ? place.one(more.next(), type) : known;
    }

    private boolean precedes(E one, E other) {
      return (ElementOrder.INSTANCE.compare(bound(one), bound(other)) < 0) != isReverse;
    }
  }
}
