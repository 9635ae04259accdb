package io.miso.sdk.jackson;

import io.miso.sdk.ElementType;
import io.miso.sdk.binding.PartEncoder;
import java.util.Iterator;
import java.util.Set;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/** The part of a {@link MappedType} that depends on the version of Jackson. */
interface MappedCodec<E> extends ElementType<E> {
  /** See {@link PartEncoder#tuplesOf}. The value must be one that {@link #encode} accepts. */
  Set<String> tuplesOf(E value);

  /** Returns true if the source of a JSON array is known, and is no sequence. */
  static boolean isTuple(@Nullable Object source) {
    return source != null
        && !(source instanceof Iterable<?>
            || source instanceof Iterator<?>
            || source instanceof BaseStream<?, ?>)
        && !source.getClass().isArray();
  }
}
