package io.miso.node.endpoint.http;

import akka.util.ByteString;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.miso.crdt.Value;
import io.miso.node.codec.JsonText;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses a request body into a tree: a {@link Map} for an object, a {@link List} for an array, and a {@link Value} for anything else. */
final class JsonReader {
  /** Allows the deepest value with an {@code object} wrapper at each level, inside a batch. */
  private static final int MAX_DEPTH = 2 * Value.MAX_DEPTH + 8;

  /** Limits the heap that a body of tiny values takes once it is parsed. */
  static final int MAX_VALUES = 250_000;

  /** The size of the request bounds strings, and this class checks depth and numbers. */
  private static final JsonFactory FACTORY = JsonFactory.builder()
      .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
      .streamReadConstraints(StreamReadConstraints.builder()
          .maxStringLength(Integer.MAX_VALUE)
          .maxNameLength(Integer.MAX_VALUE)
          .maxNumberLength(Integer.MAX_VALUE)
          .build())
      .build();

  /** Editors and PowerShell on Windows start a file with these bytes. */
  private static final ByteString BYTE_ORDER_MARK = ByteString.fromInts(0xEF, 0xBB, 0xBF);

  private final JsonParser parser;
  private int values;

  private JsonReader(JsonParser parser) {
    this.parser = parser;
  }

  /**
   * Parses a body. An empty body is an empty object.
   *
   * @throws Problem if the body is not one JSON value in UTF-8
   */
  static Object parse(ByteString body) {
    if (body.isEmpty()) {
      return Map.of();
    }
    int markLength = BYTE_ORDER_MARK.length();
    ByteString json = body.take(markLength).equals(BYTE_ORDER_MARK) ? body.drop(markLength) : body;
    Reader text =
        new InputStreamReader(json.iterator().asInputStream(), StandardCharsets.UTF_8.newDecoder());
    try (JsonParser parser = FACTORY.createParser(text)) {
      return new JsonReader(parser).document();
    } catch (IOException e) {
      throw new IllegalStateException("cannot read from memory", e);
    }
  }

  private Object document() {
    try {
      if (parser.nextToken() == null) {
        throw malformed("contains only white space");
      }
      Object tree = value(1);
      if (parser.nextToken() != null) {
        throw malformed("has more text after the JSON value");
      }
      return tree;
    } catch (CharacterCodingException e) {
      throw Problem.invalid("body", "is not valid UTF-8");
    } catch (IOException e) {
      throw malformed("is not valid JSON");
    } catch (IllegalArgumentException e) {
      throw malformed("has an invalid value (" + e.getMessage() + ")");
    }
  }

  private Object value(int depth) throws IOException {
    if (depth > MAX_DEPTH) {
      throw malformed("is nested too deeply");
    }
    if (++values > MAX_VALUES) {
      throw new Problem(
          ProblemType.REQUEST_TOO_LARGE, "the body has more than " + MAX_VALUES + " JSON values");
    }
    return switch (parser.currentToken()) {
      case START_OBJECT -> members(depth);
      case START_ARRAY -> elements(depth);
      default -> JsonText.scalar(parser);
    };
  }

  private Map<String, Object> members(int depth) throws IOException {
    Map<String, Object> members = new LinkedHashMap<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = new Value.Text(parser.currentName()).value(); // rejects lone surrogates
      parser.nextToken();
      if (members.put(name, value(depth + 1)) != null) {
        throw malformed("has the member " + Problem.quote(name) + " twice");
      }
    }
    return members;
  }

  private List<Object> elements(int depth) throws IOException {
    List<Object> elements = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value(depth + 1));
    }
    return elements;
  }

  private Problem malformed(String fault) {
    JsonLocation at = parser.currentLocation();
    return Problem.invalid(
        "body", fault + " near line " + at.getLineNr() + ", column " + at.getColumnNr());
  }
}
