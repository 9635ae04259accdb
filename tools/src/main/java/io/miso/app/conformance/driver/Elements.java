package io.miso.app.conformance.driver;

import io.miso.app.conformance.Protocol;
import io.miso.app.value.ElementWord;
import io.miso.sdk.Element;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts between elements and protocol values. */
final class Elements {

  private Elements() {}

  static Element element(@Nullable Object value) {
    Object java = java(value);
    if (java == null) {
      throw new IllegalArgumentException("an element must not be null");
    }
    return ElementWord.element(java);
  }

  static Object value(Element element) {
    return switch (element.kind()) {
      case STRING -> element.asString();
      case NUMBER -> Protocol.number(element.asNumber());
      case BOOLEAN -> element.asBoolean();
      case BYTES -> bytes(element.asBytes());
      case ARRAY -> items(element.asArray());
      case OBJECT -> object(element.asObject());
    };
  }

  /** A whole number, such as an amount. */
  static long whole(@Nullable Object value) {
    if (java(value) instanceof Number number) {
      return number.longValue();
    }
    throw new IllegalArgumentException("not a number: " + value);
  }

  @SuppressWarnings("unchecked") // the names in JSON are text
  private static Map<String, @Nullable Object> members(Object value) {
    return (Map<String, @Nullable Object>) value;
  }

  private static @Nullable Object java(@Nullable Object value) {
    if (value instanceof List<?> items) {
      List<@Nullable Object> all = new ArrayList<>();
      items.forEach(item -> all.add(java(item)));
      return all;
    }
    if (!(value instanceof Map<?, ?> map)) {
      return value;
    }
    Object bytes = map.get(Protocol.BYTES);
    if (bytes != null) {
      return Element.of(Base64.getDecoder().decode((String) bytes));
    }
    Object whole = map.get(Protocol.INT64);
    if (whole != null) {
      return Long.valueOf((String) whole);
    }
    Object real = map.get(Protocol.DOUBLE);
    if (real != null) {
      return Double.valueOf(real.toString());
    }
    Map<String, @Nullable Object> members = new HashMap<>();
    members(map).forEach((name, member) -> members.put(name, java(member)));
    return members;
  }

  private static @Nullable Object inner(@Nullable Object member) {
    if (member instanceof Number number) {
      return Protocol.number(number);
    }
    if (member instanceof Element.Bytes bytes) {
      return bytes(bytes);
    }
    if (member instanceof List<?> items) {
      return items(items);
    }
    return member instanceof Map<?, ?> ? object(members(member)) : member;
  }

  private static Object bytes(Element.Bytes bytes) {
    return Map.of(Protocol.BYTES, Base64.getEncoder().encodeToString(bytes.toArray()));
  }

  private static List<@Nullable Object> items(List<?> items) {
    List<@Nullable Object> all = new ArrayList<>();
    items.forEach(item -> all.add(inner(item)));
    return all;
  }

  private static Map<String, @Nullable Object> object(Map<String, @Nullable Object> members) {
    Map<String, @Nullable Object> all = new TreeMap<>();
    members.forEach((name, member) -> all.put(name, inner(member)));
    return all;
  }
}
