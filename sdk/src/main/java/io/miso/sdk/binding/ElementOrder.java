package io.miso.sdk.binding;

import io.miso.sdk.Element;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sorts elements as nodes do: null, booleans, numbers, strings by UTF-16 code units, bytes, arrays,
 * and objects by their sorted members.
 */
public enum ElementOrder implements Comparator<Element> {
  INSTANCE;

  @Override
  public int compare(Element one, Element other) {
    return compareItems(PlainValues.of(one), PlainValues.of(other));
  }

  private static int compareItems(@Nullable Object one, @Nullable Object other) {
    int kinds = Integer.compare(kind(one), kind(other));
    if (kinds != 0 || one == null || other == null) {
      return kinds;
    }
    if (one instanceof Number number) {
      return compareNumbers(number, (Number) other);
    }
    if (one instanceof Element.Bytes bytes) {
      return Arrays.compareUnsigned(bytes.toArray(), ((Element.Bytes) other).toArray());
    }
    if (one instanceof List<?> items) {
      return compareAll(items.iterator(), ((List<?>) other).iterator());
    }
    if (one instanceof Map<?, ?> members) {
      return compareAll(flat(members).iterator(), flat((Map<?, ?>) other).iterator());
    }
    return one instanceof Boolean truth
        ? Boolean.compare(truth, (Boolean) other)
        : ((String) one).compareTo((String) other);
  }

  private static int kind(@Nullable Object item) {
    if (item == null) {
      return 0;
    }
    if (item instanceof Boolean) {
      return 1;
    }
    if (item instanceof Number) {
      return 2;
    }
    if (item instanceof String) {
      return 3;
    }
    if (item instanceof Element.Bytes) {
      return 4;
    }
    return item instanceof List ? 5 : 6;
  }

  /** Compares without rounding, even a long with a double. */
  private static int compareNumbers(Number one, Number other) {
    boolean isExact = Double.isFinite(one.doubleValue()) && Double.isFinite(other.doubleValue());
    return isExact
        ? exact(one).compareTo(exact(other))
        : Double.compare(one.doubleValue(), other.doubleValue());
  }

  private static BigDecimal exact(Number number) {
    return number instanceof Long whole
        ? BigDecimal.valueOf(whole)
        : new BigDecimal(number.doubleValue());
  }

  /** Returns alternating keys and values, sorted by key so that equal keys line up. */
  private static List<@Nullable Object> flat(Map<?, ?> members) {
    List<@Nullable Object> flat = new ArrayList<>();
    new TreeMap<>(members).forEach((name, member) -> {
      flat.add(name);
      flat.add(member);
    });
    return flat;
  }

  private static int compareAll(Iterator<?> one, Iterator<?> other) {
    while (one.hasNext() && other.hasNext()) {
      int order = compareItems(one.next(), other.next());
      if (order != 0) {
        return order;
      }
    }
    return Boolean.compare(one.hasNext(), other.hasNext());
  }
}
