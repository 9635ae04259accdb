package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.binding.PartEncoder;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of a {@link MappedType} that depends on the version of Jackson. */
interface MappedCodec<E> extends ElementType<E> {
  /** Like {@link #encode}, with each set in its iteration order. */
  Element encodeUnsorted(E value);

  /** See {@link PartEncoder#encodePart}. An invalid path names no field, and the node refuses it later. */
  Element encodePart(String path, Object part);

  /** See {@link PartEncoder#shapesOf}. The value must be one that {@link #encode} accepts. */
  Map<String, String> shapesOf(E value);

  /** The value must be one that {@link #encode} accepts. */
  Layout layoutOf(E value);

  /**
   * The structure of a value that its encoding does not show, by JSON pointers.
   *
   * @param properties the names of the properties of each record or bean
   * @param sets the arrays that are sets with several items
   */
  record Layout(Map<String, List<String>> properties, Set<String> sets) {
    static final Layout NONE = new Layout(Map.of(), Set.of());
  }

  /**
   * Returns the shape of the JSON array that an object is serialized as, or null if it needs none.
   *
   * @param owner the object that has it as a member or an item
   */
  static @Nullable String shapeOf(@Nullable Object source, @Nullable Object owner) {
    if (source instanceof Set<?> set) {
      return keepsOrder(set) ? "orderedSet" : "set";
    }
    if (source != null && !isSequence(source)) {
      return "tuple";
    }
    boolean isDeclaredList = source instanceof int[]
        || source instanceof long[]
        || source instanceof Number[]
        || (source instanceof Collection<?> items
            && !items.isEmpty()
            && items.iterator().next() instanceof Number
            && hasOnlyTypedMembers(owner));
    return isDeclaredList ? "list" : null;
  }

  /** An immutable set of one element claims an order on some JDKs, even if its class keeps none. */
  static boolean keepsOrder(Set<?> set) {
    Spliterator<?> elements = set.spliterator();
    return set instanceof CopyOnWriteArraySet<?>
        || (elements.hasCharacteristics(Spliterator.ORDERED)
            && (set.size() > 1 || !elements.hasCharacteristics(Spliterator.IMMUTABLE)));
  }

  /** A list in any other object may be a local date that was read without a type. */
  private static boolean hasOnlyTypedMembers(@Nullable Object owner) {
    return owner != null
        && !(owner instanceof Map<?, ?>)
        && !isSequence(owner)
        && Stream.<Class<?>>iterate(owner.getClass(), Objects::nonNull, Class::getSuperclass)
            .flatMap(type -> Arrays.stream(type.getDeclaredFields()))
            .noneMatch(field -> field.getType() == Object.class);
  }

  private static boolean isSequence(Object source) {
    return source instanceof Iterable<?>
        || source instanceof Iterator<?>
        || source instanceof BaseStream<?, ?>
        || source.getClass().isArray();
  }
}
