package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.ElementOrder;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An attribute of a writer. It sorts a set that has no order of its own, so that equal values become equal elements. The sort keys are the stored forms of the items, as in Python.
 * Enum constants get the order of an {@link EnumSet}.
 *
 * @param codecs returns a codec for any class that writes sets in a given order; null to keep the iteration order
 * @param enclosing the sets whose sort keys the writer is encoding
 */
record SetOrder(@Nullable Function<SetOrder, ElementType<Object>> codecs, List<Set<?>> enclosing) {
  static final SetOrder ITERATION = new SetOrder(null, List.of());

  /** Deeper sets stay unsorted within sort keys, because each level would double the work. */
  private static final int MAX_ENCLOSING = 2;

  /** Returns true if instances of a class may need sorting. The serializer of an EnumSet, or of another library's class, needs that very class. */
  static boolean appliesTo(Class<?> type) {
    return type.getName().startsWith("java.")
        && !List.class.isAssignableFrom(type)
        && !EnumSet.class.isAssignableFrom(type);
  }

  /** Returns a collection with the same items, in the order to write. */
  Collection<?> arrange(Collection<?> items) {
    if (codecs == null
        || items.size() < 2
        || !(items instanceof Set<?> set)
        || MappedCodec.keepsOrder(set)) {
      return items;
    }
    if (enclosing.stream().anyMatch(outer -> outer == set)) {
      throw Plain.invalid("", "an item refers to its set, so it has no sort key", null);
    }
    if (!enclosing.isEmpty()) {
      return enclosing.size() < MAX_ENCLOSING ? sorted(set, codecs) : items;
    }
    try {
      return sorted(set, codecs);
    } catch (MisoException.InvalidRequest noKeys) {
      // If the set itself is invalid, its serialization reports that with the whole path.
      return items;
    }
  }

  private Set<?> sorted(Set<?> set, Function<SetOrder, ElementType<Object>> keyCodecs) {
    List<@Nullable Object> items = new ArrayList<>(set);
    SetOrder inner = new SetOrder(
        keyCodecs, Stream.concat(enclosing.stream(), Stream.of(set)).toList());
    List<?> forms = ((Element.Array) keyCodecs.apply(inner).encode(items)).items();
    List<Element> keys = IntStream.range(0, items.size())
        .mapToObj(i -> keyOf(items.get(i), forms.get(i)))
        .toList();
    return new Arranged(IntStream.range(0, items.size())
        .boxed()
        .sorted(Comparator.comparing(keys::get, ElementOrder.INSTANCE))
        .map(items::get)
        .toList());
  }

  /** The form has no type id, so the class breaks ties. */
  @SuppressWarnings("EnumOrdinal") // an EnumSet has this order
  private static Element keyOf(@Nullable Object item, @Nullable Object form) {
    return Element.ofArray(Arrays.asList(
        item instanceof Enum<?> constant ? constant.ordinal() : form,
        item == null ? "" : item.getClass().getName()));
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
