package io.miso.node.endpoint.http;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.ByteValue;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The JSON form of elements, register values and map keys, which is that of an export. A value that JSON cannot express is an object with one member:
 * {@code {"base64":"AAEC"}}, {@code {"number":"NaN"}}, or {@code {"object":{...}}} for an object that looks like one of these.
 */
final class Elements {
  static final String BASE64 = "base64";
  static final String NUMBER = "number";
  private static final String OBJECT = "object";

  private Elements() {}

  /**
   * Converts a tree of {@link JsonReader}.
   *
   * @throws IllegalArgumentException if a special form is invalid, or the value is nested too deeply
   */
  static Value decode(Object tree) {
    if (tree instanceof List<?> elements) {
      return Value.array(elements.stream().map(Elements::decode).toList());
    }
    if (!(tree instanceof Map<?, ?> members)) {
      return (Value) tree;
    }
    if (members.size() == 1) {
      if (members.get(BASE64) instanceof Value.Text text) {
        return bytes(text.value());
      } else if (members.get(NUMBER) instanceof Value.Text text) {
        return number(text.value());
      } else if (members.get(OBJECT) instanceof Map<?, ?> wrapped) {
        return object(wrapped);
      }
    }
    return object(members);
  }

  private static Value object(Map<?, ?> members) {
    Map<String, Value> decoded = new LinkedHashMap<>();
    members.forEach((name, member) -> decoded.put((String) name, decode(member)));
    return Value.object(decoded);
  }

  private static Value bytes(String base64) {
    try {
      return Value.of(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(Problem.quote(base64) + " is not valid base64", e);
    }
  }

  private static Value number(String text) {
    try {
      return Value.number(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(Problem.quote(text) + " is not a valid number", e);
    }
  }

  /** Converts the outermost level of a value for {@link JsonWriter}, which writes null and finite fractions itself. */
  static Object encode(Value value) {
    if (value instanceof Value.Text text) {
      return text.value();
    } else if (value instanceof Value.Whole whole) {
      return whole.value();
    } else if (value instanceof Value.Bool bool) {
      return bool.value();
    } else if (value instanceof Value.Real real) {
      return Map.of(NUMBER, Double.toString(real.value()));
    } else if (value instanceof ByteValue bytes) {
      return Map.of(BASE64, Base64.getEncoder().encodeToString(bytes.bytes()));
    } else if (value instanceof ArrayValue array) {
      return array.elements();
    }
    Map<String, Value> members = ((ObjectValue) value).members();
    boolean looksSpecial = members.size() == 1
        && (members.containsKey(BASE64)
            || members.containsKey(NUMBER)
            || members.containsKey(OBJECT));
    return looksSpecial ? Map.of(OBJECT, members) : members;
  }
}
