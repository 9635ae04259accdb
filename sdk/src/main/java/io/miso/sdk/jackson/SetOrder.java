package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.ElementOrder;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An attribute of a writer. It sorts the items of a set that has no order of its own by their stored forms, as Python does, so that equal values become equal elements.
 *
 * @param keys encodes the items; null to keep the iteration order
 */
record SetOrder(@Nullable ElementType<Object> keys) {
  static final SetOrder ITERATION = new SetOrder(null);

  /**
   * Returns the order of stored forms. The keys have only one further level of sorted sets, because an item may refer to the owner of its set.
   *
   * @param codecs returns a codec for any class that writes sets in an order
   */
  static SetOrder ofStoredForms(Function<SetOrder, ElementType<Object>> codecs) {
    return new SetOrder(codecs.apply(new SetOrder(codecs.apply(ITERATION))));
  }

  /** Returns true if instances of a class may need sorting. Another library's class may have a serializer that needs that very class. */
  static boolean appliesTo(Class<?> type) {
    return type.getName().startsWith("java.") && !List.class.isAssignableFrom(type);
  }

  /** Returns a collection with the same items, in the order to write. */
  Collection<?> arrange(Collection<?> items) {
    if (keys == null
        || items.size() < 2
        || !(items instanceof Set<?> set)
        || MappedCodec.keepsOrder(set)) {
      return items;
    }
    List<@Nullable Object> unsorted = new ArrayList<>(set);
    List<Element> forms;
    try {
      forms = ((Element.Array) keys.encode(unsorted))
          .items().stream()
              .map(item -> Element.ofArray(Collections.singletonList(item)))
              .toList();
    } catch (MisoException.InvalidRequest invalid) {
      return items; // the caller's serialization reports the error with its whole path
    }
    return new Arranged(IntStream.range(0, forms.size())
        .boxed()
        .sorted(Comparator.comparing(forms::get, ElementOrder.INSTANCE))
        .map(unsorted::get)
        .toList());
  }

  /** Unlike a {@code LinkedHashSet}, it claims no order, so an update of a document writes no moves. */
  private static final class Arranged extends AbstractSet<@Nullable Object> {
    private final List<@Nullable Object> items;

    Arranged(List<@Nullable Object> items) {
      this.items = items;
    }

    @Override
    public Iterator<@Nullable Object> iterator() {
      return items.iterator();
    }

    @Override
    public int size() {
      return items.size();
    }
  }
}
