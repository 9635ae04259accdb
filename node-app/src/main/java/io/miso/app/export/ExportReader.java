package io.miso.app.export;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.miso.app.export.LineReading.Malformed;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files that {@link ExportWriter} writes, and those that a node writes to
 * {@code MISO_EXPORT_DIR}. It tolerates changes by editors: UTF-8 or UTF-16 with or without a
 * byte-order mark, and other line endings, white space and member order. It keeps one CRDT in
 * memory at a time, and the items of
 * long lines in a temporary file, where they stay readable until the reader is closed.
 */
public final class ExportReader implements AutoCloseable {
  private static final JsonFactory JSON = JsonFactory.builder()
      .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
      .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS) // as Python writes them
      .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
      .streamReadConstraints(StreamReadConstraints.builder()
          .maxStringLength(Integer.MAX_VALUE) // lines are limited instead
          .maxNameLength(Integer.MAX_VALUE)
          .build())
      .build();

  /** The maximum number of digits of a 64-bit integer. */
  private static final int MOST_DIGITS = 19;

  /**
   * Enough digits to identify any double. A number with more digits must match a double exactly.
   */
  private static final int DIGITS_OF_A_DOUBLE = 17;

  private static final long MAX_HELD_BYTES = 4 << 20;

  private final SpooledRows spool = new SpooledRows();
  private final long maxHeldBytes;
  private final LimitedInput input;
  private final JsonParser json;
  private boolean hasFirstLine;
  private boolean hasStates;
  private boolean isEmpty = true;

  /** Whether the reader is between a start line and its end line. Exports of release 0.2.0 have neither. */
  private boolean awaitsEndLine;

  private OptionalLong incompleteLine = OptionalLong.empty();

  /**
   * Creates a reader.
   *
   * @param longest the maximum length of a line in bytes
   */
  public ExportReader(InputStream in, long longest) throws IOException {
    this(in, longest, MAX_HELD_BYTES);
  }

  /** @param maxHeldBytes the items of a longer line are spooled */
  ExportReader(InputStream in, long longest, long maxHeldBytes) throws IOException {
    this.maxHeldBytes = maxHeldBytes;
    input = new LimitedInput(in, longest);
    json = JSON.createParser(input);
  }

  /**
   * Returns the next CRDT, or null after the last one.
   *
   * @throws Malformed with the line number
   */
  @Nullable
  public ExportedValue next() throws IOException {
    long line = Math.max(1, json.currentLocation().getLineNr());
    try {
      while (true) {
        JsonToken token = json.nextToken();
        if (token == null) {
          if (isEmpty) {
            throw new Malformed(
                1, "the file is empty; even an export without data has a format line");
          }
          if (awaitsEndLine) {
            throw truncated(line);
          }
          return null;
        }
        line = json.currentTokenLocation().getLineNr();
        if (token != JsonToken.START_OBJECT) {
          throw new Malformed(line, "expected a JSON object such as {\"function\":...}");
        }
        Map<String, @Nullable Object> members = members(line, true);
        input.nextLine();
        isEmpty = false;
        if (!members.containsKey("format")) {
          return interpret(line, members);
        }
        requireFormat(line, members);
        readMarker(line, members.get(ExportWriter.MARKER));
        hasFirstLine = true;
      }
    } catch (JsonProcessingException e) {
      throw new Malformed(
          line,
          input.isAtEnd()
              ? "the file is truncated, or this line lacks a closing bracket or quote"
              : "not valid JSON in UTF-8 or UTF-16: " + e.getOriginalMessage());
    } catch (Malformed e) {
      throw e;
    } catch (IOException e) {
      if (input.isExceeded()) {
        throw new Malformed(line, e.getMessage() + "; raise the limit with --max-line-size");
      }
      throw e;
    }
  }

  private ExportedValue interpret(long line, Map<String, @Nullable Object> members)
      throws Malformed {
    try {
      return new LineReading(line, hasFirstLine, awaitsEndLine).value(members);
    } catch (Malformed e) {
      throw hasStates
          ? new Malformed(
              e,
              "A node has set this value aside; 'miso set-aside --restore' on that node restores every type")
          : e;
    }
  }

  /** Returns the number of the last line read so far that marks an export as incomplete. */
  public OptionalLong incompleteLine() {
    return incompleteLine;
  }

  private void readMarker(long line, @Nullable Object marker) throws Malformed {
    boolean isIncomplete = ExportWriter.INCOMPLETE.equals(marker);
    if (isIncomplete) {
      incompleteLine = OptionalLong.of(line);
    }
    boolean isEnd = isIncomplete || ExportWriter.END.equals(marker);
    if (awaitsEndLine && !isEnd) { // another export was appended to a truncated one
      throw truncated(line);
    }
    awaitsEndLine = ExportWriter.START.equals(marker);
  }

  private static Malformed truncated(long line) {
    return new Malformed(
        line,
        "the export is truncated: its end line is missing. Use a complete copy, or, to import this part, add the line"
            + " {\"format\":\"miso-export\",\"version\":1,\"marker\":\"incomplete\"} here");
  }

  private static void requireFormat(long line, Map<String, @Nullable Object> members)
      throws Malformed {
    if (!ExportWriter.FORMAT.equals(members.get("format"))) {
      throw new Malformed(line, "the format is not " + ExportWriter.FORMAT);
    }
    if (!Long.valueOf(ExportWriter.VERSION).equals(members.get("version"))) {
      throw new Malformed(
          line,
          "unsupported format version: it must be the number " + ExportWriter.VERSION
              + ". Import the file with the release that wrote it, or a later one");
    }
  }

  /** Reads the members of the current object, except the state of a line. */
  private Map<String, @Nullable Object> members(long line, boolean isLine) throws IOException {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    while (json.nextToken() != JsonToken.END_OBJECT) {
      String name = json.currentName();
      json.nextToken();
      if (isLine && name.equals(LineReading.STATE)) {
        json.skipChildren(); // in a node's export; as large as the value
        hasStates = true;
      } else if (isLine && json.currentToken() == JsonToken.START_ARRAY) {
        members.put(name, items(line));
      } else {
        members.put(name, value(line));
      }
    }
    return members;
  }

  private List<@Nullable Object> items(long line) throws IOException {
    List<@Nullable Object> held = new ArrayList<>();
    int start = spool.size();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      held.add(value(line));
      if (input.lineBytes() > maxHeldBytes) {
        held.forEach(item -> spool.add(JsonRows.encode(item)));
        held.clear();
      }
    }
    return spool.size() == start ? held : new SpooledArray(spool, start);
  }

  /**
   * Reads the current value as a map, list, string, {@code Long}, {@code Double}, boolean or null.
   */
  private @Nullable Object value(long line) throws IOException {
    return switch (json.currentToken()) {
      case START_OBJECT -> members(line, false);
      case START_ARRAY -> {
        List<@Nullable Object> items = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
          items.add(value(line));
        }
        yield items;
      }
      case VALUE_STRING -> json.getText();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
        json.isNaN() ? (Number) json.getDoubleValue() : number(line, json.getText());
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      default -> throw new Malformed(line, "a value is missing");
    };
  }

  private static Number number(long line, String text) throws Malformed {
    return exact(text)
        .orElseThrow(() ->
            new Malformed(line, "the number " + text + " cannot be stored without losing digits"));
  }

  /**
   * Parses a number as nodes store it, regardless of notation: 5, 5.0 and 0.5E1 are equal. Returns
   * a {@code Long} for an integer that fits 64 bits, otherwise a {@code Double}, or empty if digits
   * would be lost.
   */
  private static Optional<Number> exact(String text) {
    BigDecimal number = new BigDecimal(text).stripTrailingZeros();
    if (number.signum() == 0) {
      return Optional.of(0L);
    }
    long digitsBeforeThePoint = (long) number.precision() - number.scale();
    if (number.scale() <= 0 && digitsBeforeThePoint <= MOST_DIGITS) {
      try {
        return Optional.of(number.longValueExact());
      } catch (ArithmeticException beyond64Bits) {
        // Falls back to a double.
      }
    }
    double real = number.doubleValue();
    boolean isThatNumber = Double.isFinite(real)
        && real != 0
        && (number.precision() <= DIGITS_OF_A_DOUBLE
            || new BigDecimal(real).compareTo(number) == 0);
    return isThatNumber ? Optional.of(real) : Optional.empty();
  }

  @Override
  public void close() throws IOException {
    try (spool) {
      json.close();
    }
  }
}
