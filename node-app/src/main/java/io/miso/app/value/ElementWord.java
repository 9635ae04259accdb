package io.miso.app.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses an element from a command-line argument: as JSON if it is valid JSON, otherwise as text.
 */
public final class ElementWord {
  /**
   * The kinds of a set's elements, a register's values or a map's keys. They decide how an argument
   * such as {@code 17} is parsed.
   */
  public enum Kinds {
    /** Only strings, as in most functions: 17 is a string too. */
    TEXT_ALONE,
    /** No elements, or some that are not strings: 17 is a number. */
    ANY;

    public static Kinds of(Collection<Element> elements) {
      return !elements.isEmpty() && elements.stream().allMatch(Element.Text.class::isInstance)
          ? TEXT_ALONE
          : ANY;
    }
  }

  /** Numbers that JSON does not have, in the form in which {@link ElementLine} writes them. */
  private static final Set<String> NO_JSON = Set.of("NaN", "Infinity", "-Infinity");

  private static final String BYTES = "base64";

  /** Has no limits, because elements have their own, with clearer messages. */
  private static final JsonFactory FACTORY = JsonFactory.builder()
      .streamReadConstraints(StreamReadConstraints.builder()
          .maxNestingDepth(Integer.MAX_VALUE)
          .maxStringLength(Integer.MAX_VALUE)
          .maxNameLength(Integer.MAX_VALUE)
          .maxNumberLength(Integer.MAX_VALUE)
          .build())
      .build();

  /** Prevents a stack overflow. The limit for elements is far lower. */
  private static final int DEEPEST = 100;

  private final JsonParser parser;

  private ElementWord(JsonParser parser) {
    this.parser = parser;
  }

  /**
   * Parses an argument according to the kinds of the existing elements.
   *
   * @throws Misuse if it is JSON that is not a valid element
   */
  public static Element of(String word, Kinds kinds) {
    return kinds == Kinds.TEXT_ALONE && !word.startsWith("\"")
        ? text(word)
        : json(word).orElseGet(() -> text(word));
  }

  /** Returns the argument as a string element. */
  public static Element text(String word) {
    return accepted(() -> Element.of(word));
  }

  /**
   * Parses an argument as JSON. Returns empty if it is not JSON, or is null, which is not an
   * element.
   *
   * @throws Misuse if it is JSON that is not a valid element
   */
  static Optional<Element> json(String word) {
    if (NO_JSON.contains(word)) {
      return Optional.of(Element.of(Double.valueOf(word)));
    }
    try (JsonParser parser = FACTORY.createParser(word)) {
      @Nullable Object value = parser.nextToken() == null ? null : new ElementWord(parser).value(0);
      return value == null || parser.nextToken() != null
          ? Optional.empty()
          : Optional.of(accepted(() -> element(value)));
    } catch (JsonProcessingException noJson) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException("of a text in memory", e);
    }
  }

  private static Element accepted(Supplier<Element> element) {
    try {
      return element.get();
    } catch (MisoException.InvalidRequest e) {
      throw new Misuse(String.valueOf(e.getMessage()));
    }
  }

  /** Returns whether an argument parses as the same string. */
  public static boolean isText(String word) {
    try {
      return of(word, Kinds.ANY).equals(new Element.Text(word));
    } catch (Misuse e) {
      return false;
    }
  }

  /**
   * Converts a string, number, boolean, list, map or {@link Element.Bytes} to an element.
   *
   * @throws MisoException.InvalidRequest if the value is too large or contains another type
   */
  @SuppressWarnings("unchecked")
  public static Element element(Object value) {
    if (value instanceof String text) {
      return Element.of(text);
    }
    if (value instanceof Boolean truth) {
      return Element.of(truth.booleanValue());
    }
    if (value instanceof Number number) {
      return Element.of(number);
    }
    if (value instanceof List<?> items) {
      return Element.ofArray(items);
    }
    return value instanceof Element bytes
        ? bytes
        : Element.ofObject((Map<String, @Nullable Object>) value);
  }

  private @Nullable Object value(int depth) throws IOException {
    if (depth > DEEPEST) {
      throw new Misuse("arrays and objects are nested too deeply");
    }
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(depth + 1);
      case START_ARRAY -> array(depth + 1);
      case VALUE_STRING -> parser.getText();
      case VALUE_NUMBER_INT -> whole(parser.getText());
      case VALUE_NUMBER_FLOAT -> real(parser.getText());
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      default -> throw new IllegalStateException("no value begins with " + parser.currentToken());
    };
  }

  private Object object(int depth) throws IOException {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      parser.nextToken();
      if (members.containsKey(name)) {
        throw new Misuse("the key '" + name + "' occurs twice in one object");
      }
      members.put(name, value(depth));
    }
    if (members.size() == 1 && members.get(BYTES) instanceof String text) {
      try {
        return Element.of(Base64.getDecoder().decode(text));
      } catch (IllegalArgumentException noBytes) {
        return members;
      }
    }
    return members;
  }

  private List<@Nullable Object> array(int depth) throws IOException {
    List<@Nullable Object> items = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      items.add(value(depth));
    }
    return items;
  }

  /** Rejects integers beyond 64 bits, because the lost digits could be part of an id. */
  private static Number whole(String digits) {
    try {
      return Long.valueOf(digits);
    } catch (NumberFormatException e) {
      throw new Misuse(digits + " does not fit in 64 bits. Use --as text to store it as text");
    }
  }

  private static Number real(String digits) {
    double number = Double.parseDouble(digits);
    if (Double.isInfinite(number)) {
      throw new Misuse(digits + " is too large for a number. Use --as text to store it as text");
    }
    return number;
  }
}
