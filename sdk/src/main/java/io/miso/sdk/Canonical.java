package io.miso.sdk;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The one form of each number and JSON value, so that Java's equality is that of the nodes. */
final class Canonical {

  /** As deep as nodes accept. */
  private static final int MAX_DEPTH = 32;

  private Canonical() {}

  static Number number(Number number) {
    if (number instanceof Double || number instanceof Float) {
      double value = number.doubleValue();
      return isWhole(value) ? (Number) (long) value : (Number) value;
    }
    if (number instanceof Long
        || number instanceof Integer
        || number instanceof Short
        || number instanceof Byte) {
      return number.longValue();
    }
    throw invalid("unsupported number type " + number.getClass().getName()
        + "; convert the number to long or double, or store it as a string");
  }

  /** 2^63 itself is the first double beyond 64 bits. */
  private static boolean isWhole(double value) {
    return value >= -0x1p63 && value < 0x1p63 && value == Math.rint(value);
  }

  /** @param depth how many levels there are with this one */
  static Map<String, @Nullable Object> object(
      Map<?, ? extends @Nullable Object> members, int depth) {
    requireDepth(depth);
    Map<String, @Nullable Object> ordered = new TreeMap<>();
    members.forEach((key, value) -> {
      if (!(key instanceof String name)) {
        throw invalid("object keys must be strings, not " + key);
      }
      ordered.put(Names.requireWellFormed("value", name), json(value, depth));
    });
    return Collections.unmodifiableMap(ordered);
  }

  static List<@Nullable Object> array(List<? extends @Nullable Object> items, int depth) {
    requireDepth(depth);
    List<@Nullable Object> copies = new ArrayList<>(items.size());
    items.forEach(item -> copies.add(json(item, depth)));
    return Collections.unmodifiableList(copies);
  }

  private static @Nullable Object json(@Nullable Object value, int depth) {
    if (value == null || value instanceof Boolean || value instanceof Element.Bytes) {
      return value;
    }
    if (value instanceof String text) {
      return Names.requireWellFormed("value", text);
    }
    if (value instanceof Number number) {
      return number(number);
    }
    if (value instanceof byte[] bytes) {
      return new Element.Bytes(bytes);
    }
    if (value instanceof Map<?, ?> members) {
      return object(members, depth + 1);
    }
    if (value instanceof List<?> items) {
      return array(items, depth + 1);
    }
    throw invalid("unsupported element type " + value.getClass().getName());
  }

  private static void requireDepth(int depth) {
    if (depth > MAX_DEPTH) {
      throw invalid("nested deeper than " + MAX_DEPTH + " levels");
    }
  }

  static MisoException notOf(Element.Kind asked, Element element) {
    return new MisoException.WrongType(
        "the stored value is of type " + element.kind().label() + ", not " + asked.label()
            + "; read it with a matching ElementType");
  }

  private static MisoException invalid(String message) {
    return new MisoException.InvalidRequest("value", "value: " + message);
  }
}
