package io.miso.app.terminal;

import io.miso.sdk.Element;
import java.util.Base64;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes JSON on one line, with all terminal control characters escaped. */
public final class JsonLine {
  private JsonLine() {}

  /**
   * Returns the JSON of an {@link Element}, a value nested in one, or lists and maps of these.
   * Bytes are {@code {"base64": ...}}, and non-finite numbers are strings, as in the files of
   * {@code MISO_EXPORT_DIR}.
   */
  public static String of(@Nullable Object value) {
    if (value instanceof Element element) {
      return element(element);
    }
    if (value instanceof String text) {
      return string(text);
    }
    if (value instanceof Map<?, ?> members) {
      return members.entrySet().stream()
          .map(member -> string((String) member.getKey()) + ":" + of(member.getValue()))
          .collect(Collectors.joining(",", "{", "}"));
    }
    if (value instanceof Collection<?> items) {
      return items.stream().map(JsonLine::of).collect(Collectors.joining(",", "[", "]"));
    }
    if (value instanceof Double number && !Double.isFinite(number)) {
      return string(number.toString());
    }
    if (value == null || value instanceof Boolean || value instanceof Number) {
      return String.valueOf(value); // Java's form is JSON's
    }
    throw new IllegalArgumentException("cannot write JSON for " + value.getClass());
  }

  private static String element(Element element) {
    return switch (element.kind()) {
      case STRING -> string(element.asString());
      case NUMBER -> of(element.asNumber());
      case BOOLEAN -> of(element.asBoolean());
      case ARRAY -> of(element.asArray());
      case OBJECT -> of(element.asObject());
      case BYTES ->
        "{\"base64\":\"" + Base64.getEncoder().encodeToString(element.asBytes().toArray()) + "\"}";
    };
  }

  private static String string(String text) {
    return "\"" + Printable.of(text.replace("\\", "\\\\").replace("\"", "\\\"")) + "\"";
  }
}
