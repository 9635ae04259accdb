package io.miso.node.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.miso.crdt.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads JSON text into a {@link Value}. Integers within 64 bits stay exact; a key that occurs twice is an error. */
public final class JsonText {
  /**
   * The request size and the maximum depth of values bound the input, so the parser needs no limits
   * of its own.
   */
  private static final JsonFactory FACTORY = JsonFactory.builder()
      .streamReadConstraints(StreamReadConstraints.builder()
          .maxNestingDepth(Value.MAX_DEPTH + 1)
          .maxStringLength(Integer.MAX_VALUE)
          .maxNameLength(Integer.MAX_VALUE)
          .maxNumberLength(Integer.MAX_VALUE)
          .build())
      .build();

  private final JsonParser parser;

  private JsonText(JsonParser parser) {
    this.parser = parser;
  }

  /**
   * Reads one JSON object.
   *
   * @throws IllegalArgumentException if the text is anything else; the message is MISO's, not the
   *     parser's
   */
  public static Value object(String text) {
    try (JsonParser parser = FACTORY.createParser(text)) {
      return new JsonText(parser).object();
    } catch (JsonProcessingException e) {
      long character = Math.max(0, e.getLocation().getCharOffset());
      throw new IllegalArgumentException(
          "invalid or truncated JSON near character " + character, e);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read JSON from a string", e);
    }
  }

  private Value object() throws IOException {
    if (parser.nextToken() != JsonToken.START_OBJECT) {
      throw new IllegalArgumentException("expected a JSON object");
    }
    Value value = value(1);
    if (parser.nextToken() != null) {
      throw new IllegalArgumentException("unexpected text after the JSON object");
    }
    return value;
  }

  /** Reads the value that starts at the current token, at the given nesting level. */
  private Value value(int level) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> members(level);
      case START_ARRAY -> elements(level);
      default -> scalar(parser);
    };
  }

  /** Returns the value of the parser's current token, which must be a string, a number, a boolean or null. */
  public static Value scalar(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case VALUE_STRING -> Value.of(parser.getText());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> Value.number(parser.getText());
      case VALUE_TRUE -> Value.of(true);
      case VALUE_FALSE -> Value.of(false);
      case VALUE_NULL -> Value.nullValue();
      default -> throw new IllegalStateException("unexpected JSON token " + parser.currentToken());
    };
  }

  private Value members(int level) throws IOException {
    requireDepth(level);
    Map<String, Value> members = new LinkedHashMap<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      long character = parser.currentTokenLocation().getCharOffset();
      parser.nextToken();
      if (members.put(name, value(level + 1)) != null) {
        throw new IllegalArgumentException("duplicate key near character " + character);
      }
    }
    return Value.object(members);
  }

  private Value elements(int level) throws IOException {
    requireDepth(level);
    List<Value> elements = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value(level + 1));
    }
    return Value.array(elements);
  }

  private static void requireDepth(int level) {
    if (level > Value.MAX_DEPTH) {
      throw new IllegalArgumentException(
          "arrays and objects are nested deeper than " + Value.MAX_DEPTH + " levels");
    }
  }
}
