package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Condition;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.PlainValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The condition that a CRDT has a typed value. The node compares stored forms, so the SDK sends those of a {@link Preview} if they decode to the expected value.
 */
final class Equality {
  private final Gathering batch;
  private final Place queued;

  /** True once an encoded value may be stored in another form. */
  private boolean needsPreview;

  Equality(Gathering batch, Place queued) {
    this.batch = batch;
    this.queued = queued;
  }

  /** For a register or a document. */
  <E> void requireValue(ElementType<E> type, E value) {
    Element expected = encode(type, value);
    require(expected, content -> storedValue(type, content, expected));
  }

  /** For a set, an MVRegister, a list or a log. */
  <E> void requireElements(ElementType<E> type, Collection<E> values) {
    List<Element> elements = new ArrayList<>();
    values.forEach(value -> elements.add(encode(type, value)));
    Element expected = Content.arrayOf(elements);
    require(expected, content -> {
      List<Optional<Element>> stored =
          content.elements().stream().map(each -> normalized(type, each)).toList();
      List<Optional<Element>> given =
          elements.stream().map(each -> normalized(type, each)).toList();
      return !stored.contains(Optional.<Element>empty())
              && keyOf(content, stored).equals(keyOf(content, given))
          ? Content.arrayOf(content.elements())
          : expected;
    });
  }

  /** For a map or a sorted set. */
  <K, V> void requireEntries(
      ElementType<K> keyType, ElementType<V> valueType, Map<K, ? extends V> values) {
    Map<String, Object> expected = new HashMap<>();
    values.forEach((key, value) -> {
      Element name = encode(keyType, key);
      if (!(name instanceof Element.Text)) {
        throw Arguments.invalid("value", "a key must be stored as a string, not as " + name);
      }
      expected.put(name.asString(), PlainValues.of(encode(valueType, value)));
    });
    if (expected.size() < values.size()) {
      throw Arguments.invalid("value", "two keys have the same stored form");
    }
    require(
        Element.ofObject(expected),
        content -> storedEntries(keyType, valueType, content, expected));
  }

  private <E> Element encode(ElementType<E> type, E value) {
    Element encoding = type.encode(value);
    // Any record may be stored with members that its class lacks.
    needsPreview = needsPreview
        || (type instanceof EvolvingType<E> evolving
            && (encoding instanceof Element.Json
                || encoding instanceof Element.Array
                || !evolving.forms(value).isSingle()));
    return encoding;
  }

  private void require(Element expected, Function<Content, Element> translation) {
    if (needsPreview) {
      batch.requireTranslated(
          queued, expected, whole -> translation.apply(new Content(queued.kind(), whole)));
    } else {
      Conditions.require(queued, at -> new Condition.Equal(at.path(), expected));
    }
  }

  /** Translates a value that the type reads as a whole. */
  private static Element storedValue(ElementType<?> type, Content content, Element expected) {
    Optional<Element> stored = content.value();
    Optional<Object> read = stored.flatMap(value -> keyOf(type, content, value));
    return read.isPresent() && read.equals(keyOf(type, content, expected))
        ? stored.orElseThrow()
        : expected;
  }

  /** Returns a key that is equal for equal values of the CRDT. */
  private static Optional<Object> keyOf(ElementType<?> type, Content content, Element value) {
    return normalized(type, value)
        .map(read -> read instanceof Element.Array array ? keyOf(content, array.items()) : read);
  }

  private static Object keyOf(Content content, List<?> items) {
    return content.isUnordered() ? new HashSet<>(items) : items;
  }

  private static Element storedEntries(
      ElementType<?> keyType,
      ElementType<?> valueType,
      Content content,
      Map<String, Object> expected) {
    Map<String, Content> fields = content.fields();
    Set<String> names = new HashSet<>(fields.keySet());
    content.elements().stream()
        .filter(Element.Text.class::isInstance)
        .forEach(member -> names.add(member.asString()));
    Map<Element, String> byKey = new HashMap<>();
    names.forEach(
        name -> normalized(keyType, Element.of(name)).ifPresent(key -> byKey.put(key, name)));
    Map<String, Object> entries = new HashMap<>();
    expected.forEach((given, value) -> {
      String name = names.contains(given)
          ? given
          : normalized(keyType, Element.of(given)).map(byKey::get).orElse(given);
      Content field = fields.get(name);
      entries.put(
          name,
          field == null
              ? value
              : PlainValues.of(storedValue(valueType, field, PlainValues.element(value))));
    });
    // Two forms of one key must not become one entry.
    return Element.ofObject(entries.size() < expected.size() ? expected : entries);
  }

  /**
   * Returns the current form of an element, or nothing if it has another type. An expected element needs this too, because a set with an order of its own may be read as one without.
   */
  private static <E> Optional<Element> normalized(ElementType<E> type, Element element) {
    try {
      return Optional.of(
          type instanceof EvolvingType<E> ? type.encode(type.decode(element)) : element);
    } catch (MisoException.WrongType | MisoException.InvalidRequest ofAnotherType) {
      return Optional.empty();
    }
  }
}
