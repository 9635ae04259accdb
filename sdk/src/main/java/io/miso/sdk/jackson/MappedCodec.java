package io.miso.sdk.jackson;

import io.miso.sdk.ElementType;
import io.miso.sdk.binding.PartEncoder;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/** The part of a {@link MappedType} that depends on the version of Jackson. */
interface MappedCodec<E> extends ElementType<E> {
  /** See {@link PartEncoder#shapesOf}. The value must be one that {@link #encode} accepts. */
  Map<String, String> shapesOf(E value);

  /** Returns the shape of the JSON array that an object is serialized as; null for a list or an unknown object. */
  static @Nullable String shapeOf(@Nullable Object source) {
    if (source instanceof Set<?> set) {
      return set.spliterator().hasCharacteristics(Spliterator.ORDERED) ? "orderedSet" : "set";
    }
    boolean isSequence = source instanceof Iterable<?>
        || source instanceof Iterator<?>
        || source instanceof BaseStream<?, ?>;
    return source == null || isSequence || source.getClass().isArray() ? null : "tuple";
  }
}
