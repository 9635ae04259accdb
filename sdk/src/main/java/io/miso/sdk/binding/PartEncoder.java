package io.miso.sdk.binding;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import java.util.Map;

/** An element type that can also encode the parts of its values, for filters and for the writes to a path in a document. */
public interface PartEncoder<E> extends ElementType<E> {
  /**
   * Encodes a part of a document in the form that its field declares.
   *
   * @param path a JSON pointer to the part, or to the array that holds it
   * @throws io.miso.sdk.MisoException.InvalidRequest if the part cannot be represented as an element
   */
  Element encodePart(String path, Object part);

  /** Returns an encoding that is never stored. It has a string in place of each array that stands for a local date or time. */
  Element encodeWithTimesAsText(E value);

  /** Returns "tuple", "set" or "orderedSet" for the JSON pointer of each such array in a value's encoding, and "list" for a list of numbers that cannot be a date. */
  default Map<String, String> shapesOf(E value) {
    return Map.of();
  }

  /** Converts a part of a document of any type to a {@linkplain PlainValues plain value}. If the type has no encoder, an enum constant stands for its name. */
  static Object plain(ElementType<?> type, String path, Object part) {
    if (part instanceof Element element) {
      return PlainValues.of(element);
    }
    if (type instanceof PartEncoder<?> encoder) {
      return PlainValues.of(encoder.encodePart(path, part));
    }
    return part instanceof Enum<?> constant ? constant.name() : part;
  }
}
