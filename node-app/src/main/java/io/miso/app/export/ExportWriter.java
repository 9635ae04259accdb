package io.miso.app.export;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.terminal.Printable;
import io.miso.sdk.Element;
import io.miso.sdk.LogEntry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes an export: a start line, one JSON line per CRDT, and an end line whose absence reveals truncation. Both marker lines name format version 1,
 * so that release 0.2.0 reads an export without expiry times. Every value has an unambiguous form: numbers that JSON lacks are {@code
 * {"number":"NaN"}}, and an object that looks like such a form is {@code {"object":{...}}}.
 */
public final class ExportWriter implements AutoCloseable {
  static final String FORMAT = "miso-export";
  static final long VERSION = 1;
  static final String MARKER = "marker";
  static final String START = "start";
  static final String END = "end";
  static final String INCOMPLETE = "incomplete";
  static final String EXPIRES_AT = "expiresAt";
  static final String SPREADING = "spreadsContinuously";
  static final String BYTES = "base64";
  static final String NUMBER = "number";
  static final String OBJECT = "object";

  private static final JsonFactory JSON = JsonFactory.builder()
      .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
      .build();

  private final JsonGenerator json;

  /** Writes the first line. The stream is closed with this. */
  public ExportWriter(OutputStream out) throws IOException {
    json = JSON.createGenerator(out);
    json.setCharacterEscapes(new OneLine());
    json.setPrettyPrinter(new MinimalPrettyPrinter("\n"));
    marker(START);
  }

  /** Writes the end line and closes the stream. An export that is only closed reads as truncated. */
  public void finish() throws IOException {
    marker(END);
    close();
  }

  /** Writes the end line of an export that omits data, and closes the stream. */
  public void finishAsIncomplete() throws IOException {
    marker(INCOMPLETE);
    close();
  }

  private void marker(String marker) throws IOException {
    json.writeStartObject();
    json.writeStringField("format", FORMAT);
    json.writeNumberField("version", VERSION);
    json.writeStringField(MARKER, marker);
    json.writeEndObject();
  }

  /** Writes a line. */
  public void write(ExportedCrdt crdt) throws IOException {
    startLine(crdt, crdt.kind().label());
    content(crdt.content(), crdt.expiry());
    if (crdt.content() instanceof Content.Count count && count.isSpreading()) {
      json.writeBooleanField(SPREADING, true);
    }
    expiresAt(crdt.expiry().crdt());
    json.writeEndObject();
  }

  /** Writes a line. */
  public void write(RedisValue value) throws IOException {
    startLine(value, RedisValue.TYPE);
    json.writeStartArray();
    for (List<byte[]> command : value.commands()) {
      json.writeStartArray();
      for (byte[] word : command) {
        String text = new String(word, StandardCharsets.UTF_8);
        if (Arrays.equals(text.getBytes(StandardCharsets.UTF_8), word)) {
          json.writeString(text);
        } else {
          bytes(word);
        }
      }
      json.writeEndArray();
    }
    json.writeEndArray();
    expiresAt(value.expiresAt());
    json.writeEndObject();
  }

  private void startLine(ExportedValue value, String type) throws IOException {
    json.writeStartObject();
    json.writeStringField("function", value.function());
    json.writeStringField("object", value.object());
    json.writeStringField("name", value.name());
    json.writeStringField("type", type);
    json.writeFieldName("value");
  }

  private void bytes(byte[] bytes) throws IOException {
    json.writeStartObject();
    json.writeBinaryField(BYTES, bytes);
    json.writeEndObject();
  }

  private void expiresAt(Optional<Instant> time) throws IOException {
    if (time.isPresent()) {
      json.writeStringField(EXPIRES_AT, time.get().toString());
    }
  }

  private void content(Content content, Expiry expiry) throws IOException {
    if (content instanceof Content.Count count) {
      json.writeNumber(count.value());
    } else if (content instanceof Content.Flag flag) {
      json.writeBoolean(flag.on());
    } else if (content instanceof Content.Elements elements) {
      value(elements.all());
    } else if (content instanceof Content.Sequence sequence) {
      value(sequence.all());
    } else if (content instanceof Content.Scores scores) {
      scores(scores);
    } else if (content instanceof Content.Log log) {
      log(log);
    } else if (content instanceof Content.Sketch sketch) {
      bytes(SketchBytes.compress(sketch.registers().toArray()));
    } else if (content instanceof Content.One one) {
      value(one.element().orElse(null));
    } else if (content instanceof Content.Entries entries) {
      entries(entries, expiry);
    } else {
      throw new IllegalArgumentException("unknown content: " + content.getClass());
    }
  }

  private void scores(Content.Scores scores) throws IOException {
    json.writeStartArray();
    for (Map.Entry<Element, Double> scored : scores.all().entrySet()) {
      json.writeStartObject();
      json.writeFieldName("member");
      element(scored.getKey());
      json.writeFieldName("score");
      real(scored.getValue());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void log(Content.Log log) throws IOException {
    json.writeStartArray();
    for (LogEntry<Element> entry : log.all()) {
      json.writeStartObject();
      json.writeStringField("id", entry.id());
      json.writeFieldName("element");
      element(entry.element());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void entries(Content.Entries entries, Expiry expiry) throws IOException {
    json.writeStartArray();
    for (Map.Entry<Content.Field, Content> entry : entries.all().entrySet()) {
      json.writeStartObject();
      json.writeFieldName("key");
      element(entry.getKey().key());
      json.writeStringField("type", entry.getKey().kind().label());
      json.writeFieldName("value");
      content(entry.getValue(), Expiry.NONE);
      expiresAt(expiry.of(entry.getKey()));
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void element(Element element) throws IOException {
    switch (element.kind()) {
      case STRING -> value(element.asString());
      case NUMBER -> value(element.asNumber());
      case BOOLEAN -> value(element.asBoolean());
      case ARRAY -> value(element.asArray());
      case OBJECT -> value(element.asObject());
      case BYTES -> bytes(element.asBytes().toArray());
      default -> throw new IllegalArgumentException("unknown kind of element: " + element.kind());
    }
  }

  /** Writes an element, or a value nested in one. */
  private void value(@Nullable Object value) throws IOException {
    if (value instanceof Element element) {
      element(element);
    } else if (value instanceof String text) {
      json.writeString(text);
    } else if (value instanceof Long whole) {
      json.writeNumber(whole);
    } else if (value instanceof Double real) {
      real(real);
    } else if (value instanceof Boolean truth) {
      json.writeBoolean(truth);
    } else if (value instanceof Collection<?> items) {
      json.writeStartArray();
      for (Object item : items) {
        value(item);
      }
      json.writeEndArray();
    } else if (value instanceof Map<?, ?> members) {
      object(members);
    } else if (value == null) {
      json.writeNull();
    } else {
      throw new IllegalArgumentException("unknown value: " + value.getClass());
    }
  }

  private void real(double real) throws IOException {
    if (Double.isFinite(real)) {
      json.writeNumber(real);
    } else {
      json.writeStartObject();
      json.writeStringField(NUMBER, Double.toString(real));
      json.writeEndObject();
    }
  }

  private void object(Map<?, ?> members) throws IOException {
    boolean looksLikeAForm = members.size() == 1
        && List.of(BYTES, NUMBER, OBJECT).contains(members.keySet().iterator().next());
    if (looksLikeAForm) {
      json.writeStartObject();
      json.writeFieldName(OBJECT);
    }
    json.writeStartObject();
    for (Map.Entry<?, ?> member : members.entrySet()) {
      json.writeFieldName((String) member.getKey());
      value(member.getValue());
    }
    json.writeEndObject();
    if (looksLikeAForm) {
      json.writeEndObject();
    }
  }

  /** Ends the last line. */
  @Override
  public void close() throws IOException {
    if (!json.isClosed()) {
      json.writeRaw('\n');
      json.close();
    }
  }

  /**
   * Escapes characters that editors treat as line breaks, or that could mislead terminals and
   * readers.
   */
  private static final class OneLine extends CharacterEscapes {
    private static final long serialVersionUID = 1;

    @Override
    public int[] getEscapeCodesForAscii() {
      int[] codes = standardAsciiEscapesForJSON();
      codes[0x7f] = ESCAPE_STANDARD;
      return codes;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int unit) {
      return Printable.isPrintable(String.valueOf((char) unit))
          ? null
          : new SerializedString("\\u%04x".formatted(unit));
    }
  }
}
