package io.miso.sdk;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A codec between Java values and the {@link Element}s that nodes store as set elements, register
 * values and map keys. You can implement it for your own classes. An implementation must be
 * thread-safe and must encode equal values as equal elements. {@code JacksonElements} in
 * {@code io.miso.sdk.jackson} creates codecs for records and other classes.
 *
 * <pre>{@code
 * ElementType<Duration> DURATION = ElementType.of(
 *     duration -> Element.of(duration.toMillis()),
 *     element -> Duration.ofMillis(element.asNumber().longValue()));
 * }</pre>
 *
 * @param <E> the Java type
 */
public interface ElementType<E> {

  /** Strings. */
  ElementType<String> STRING = of(Element::of, Element::asString);

  /**
   * Numbers. An integral value that fits in 64 bits is read as a {@code Long}, whichever class it
   * was written with. Any other value is read as a {@code Double}.
   */
  ElementType<Number> NUMBER = of(Element::of, Element::asNumber);

  /** Booleans. */
  ElementType<Boolean> BOOLEAN = of(Element::of, Element::asBoolean);

  /** Byte strings, which are compared by content. */
  ElementType<Element.Bytes> BYTES = of(bytes -> bytes, Element::asBytes);

  /**
   * Arrays, as unmodifiable lists. Items follow the same rules as the members of {@link #OBJECT}.
   */
  ElementType<List<@Nullable Object>> ARRAY = of(Element::ofArray, Element::asArray);

  /**
   * JSON objects, as unmodifiable maps of strings, {@code Long}, {@code Double}, booleans, null,
   * {@link Element.Bytes}, lists and maps. Numbers follow the rule of {@link #NUMBER}, so the
   * {@code Integer} {@code 5} is read as {@code 5L}.
   */
  ElementType<Map<String, @Nullable Object>> OBJECT = of(Element::ofObject, Element::asObject);

  /** Elements of any kind, without conversion. */
  ElementType<Element> ELEMENT = of(element -> element, element -> element);

  /** Creates a codec from two functions; see {@link #encode} and {@link #decode}. */
  static <E> ElementType<E> of(Encoder<E> encoder, Decoder<E> decoder) {
    return new ElementType<>() {
      @Override
      public Element encode(E value) {
        return encoder.encode(value);
      }

      @Override
      public E decode(Element element) {
        return decoder.decode(element);
      }
    };
  }

  /**
   * Converts a Java value to an element.
   *
   * @throws MisoException.InvalidRequest if the value cannot be represented as an element
   */
  Element encode(E value);

  /**
   * Converts an element to a Java value.
   *
   * @throws MisoException.WrongType if the element does not represent an {@code E};
   *     {@link Element#asString} and the other accessors throw this exception for you
   */
  E decode(Element element);

  /** See {@link ElementType#encode}. */
  @FunctionalInterface
  interface Encoder<E> {
    Element encode(E value);
  }

  /** See {@link ElementType#decode}. */
  @FunctionalInterface
  interface Decoder<E> {
    E decode(Element element);
  }
}
