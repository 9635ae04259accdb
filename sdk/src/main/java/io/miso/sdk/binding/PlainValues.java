package io.miso.sdk.binding;

import io.miso.sdk.Element;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts between elements and plain Java values, the intermediate form for all other conversions:
 * strings, numbers, booleans, {@link Element.Bytes}, and lists and maps, which may contain null.
 */
public final class PlainValues {

  private PlainValues() {}

  public static Object of(Element element) {
    return switch (element.kind()) {
      case STRING -> element.asString();
      case NUMBER -> element.asNumber();
      case BOOLEAN -> element.asBoolean();
      case BYTES -> element.asBytes();
      case ARRAY -> element.asArray();
      case OBJECT -> element.asObject();
    };
  }

  public static Element element(Object plain) {
    if (plain instanceof String text) {
      return Element.of(text);
    }
    if (plain instanceof Number number) {
      return Element.of(number);
    }
    if (plain instanceof Boolean truth) {
      return Element.of((boolean) truth);
    }
    if (plain instanceof Element.Bytes bytes) {
      return bytes;
    }
    if (plain instanceof List<?> items) {
      return Element.ofArray(items);
    }
    @SuppressWarnings("unchecked") // the only remaining kind
    Map<String, @Nullable Object> members = (Map<String, @Nullable Object>) plain;
    return Element.ofObject(members);
  }
}
