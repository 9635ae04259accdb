package io.miso.node.trigger;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.google.protobuf.ByteString;
import io.miso.crdt.AppendLog;
import io.miso.crdt.ArrayValue;
import io.miso.crdt.Crdt;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.node.engine.types.ByteStrings;
import io.miso.node.engine.types.JsonValues;
import io.miso.node.engine.types.LogPayloads;
import io.miso.node.inspection.ReadableValue;
import io.miso.node.operation.KeyNames;
import io.miso.node.settings.NodeSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/** Builds a trigger's requests: CloudEvents 1.0 in binary, structured or batched mode. */
final class CloudEvents {

  private static final JsonFactory JSON = JsonFactory.builder()
      .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
      .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
      .build();
  private static final int ENVELOPE_BYTES = 350;

  /** RFC 3339 has no later times, but clients can choose any id for an entry. */
  private static final long MAX_TIME_MS = Instant.parse("9999-12-31T00:00:00Z").toEpochMilli();

  /** CloudEvents forbids control characters and noncharacters in attributes. */
  private static final Pattern FORBIDDEN =
      Pattern.compile("[\\p{Cc}\\p{IsNoncharacter_Code_Point}]");

  /** The characters that the HTTP binding of CloudEvents percent-encodes in a header. */
  private static final Pattern ENCODED_IN_HEADER = Pattern.compile("[^!-~]|[\"%]");

  /** Common servers limit all headers of a request to 8 KiB. */
  private static final int MAX_SUBJECT_HEADER_BYTES = 2_048;

  /** @param bytes null if the text is exact */
  private record Subject(
      String attribute, String text, @Nullable ByteString bytes, boolean isRedisKey) {}

  private final TriggerSpec spec;
  private final URI url;
  private final String source;
  private final long maxEventBytes;
  private final Mac signer;

  CloudEvents(TriggerSpec spec, NodeSettings settings) {
    this.spec = spec;
    this.url = URI.create(spec.getUrl());
    this.source = "/miso/" + segment(settings.clusterName()) + "/" + segment(spec.getFunction());
    this.maxEventBytes = settings.triggers().maxEventBytes();
    this.signer = SignedBody.signer(spec.getSecret());
  }

  private static String segment(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  /** Returns an estimate of the size of an event's value. */
  static long weight(Event event) {
    if (event instanceof Event.Added added) {
      return added.item().entry().payload().weight();
    }
    Crdt<?> value = ((Event.Changed) event).state().value();
    return value == null ? 0 : value.weight();
  }

  /** Returns an estimate of the size of a key's events without their values. */
  static int envelopeBytes(Key key) {
    return ENVELOPE_BYTES + key.objectId().length() + 2 * key.name().length();
  }

  /** @param isArray false for a single event without an array around it */
  Webhooks.Request request(List<Event> events, boolean isArray, long timeMs) {
    assert isArray ? !spec.getBinary() : events.size() == 1;
    String id = EventIds.ofRequest(events);
    String timestamp = Long.toString(timeMs / 1_000);
    SignedBody signed =
        SignedBody.of(signer, id, timestamp, out -> writeBody(events, isArray, out));
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("webhook-id", id);
    headers.put("webhook-timestamp", timestamp);
    headers.put("webhook-signature", signed.signature());
    if (spec.getBinary()) {
      headers.put("content-type", "application/json");
      addAttributes(events.get(0), headers);
      // A broker forwards an event's attributes, but drops other headers.
      headers.put("ce-webhooktimestamp", timestamp);
      headers.put("ce-webhooksignature", signed.signature());
    } else {
      headers.put(
          "content-type",
          isArray ? "application/cloudevents-batch+json" : "application/cloudevents+json");
    }
    return new Webhooks.Request(
        url, headers, signed.body(), signed.length(), Duration.ofMillis(spec.getTimeoutMs()));
  }

  private void addAttributes(Event event, Map<String, String> headers) {
    attributes(event, subject(event.key())).forEach((name, value) -> {
      String encoded = ENCODED_IN_HEADER.matcher(value).replaceAll(found -> segment(found.group()));
      if (!name.equals("subject") || encoded.length() <= MAX_SUBJECT_HEADER_BYTES) {
        headers.put("ce-" + name, encoded);
      }
    });
  }

  /** Thread-safe. */
  private void writeBody(List<Event> events, boolean isArray, OutputStream out) throws IOException {
    Map<Key, Subject> subjects = new HashMap<>();
    try (JsonGenerator json = JSON.createGenerator(out)) {
      if (isArray) {
        json.writeStartArray();
      }
      for (Event event : events) {
        Subject subject = subjects.computeIfAbsent(event.key(), this::subject);
        if (spec.getBinary()) {
          writeData(event, subject, new SafeIntegers(json));
        } else {
          writeStructured(event, subject, json);
        }
      }
      if (isArray) {
        json.writeEndArray();
      }
    }
  }

  private Subject subject(Key key) {
    boolean isRedisKey = key.object(spec.getFunction()).isDatabase();
    ByteString bytes = isRedisKey
        ? ByteString.copyFrom(KeyNames.bytes(key.name()))
        : ByteString.copyFromUtf8(key.name());
    String text = bytes.toStringUtf8();
    return new Subject(
        FORBIDDEN.matcher(text).replaceAll(found -> segment(found.group())),
        text,
        bytes.isValidUtf8() ? null : bytes,
        isRedisKey);
  }

  private Map<String, String> attributes(Event event, Subject subject) {
    Map<String, String> attributes = new LinkedHashMap<>();
    attributes.put("specversion", "1.0");
    attributes.put("id", event.id());
    attributes.put("source", source);
    attributes.put("type", type(event));
    if (!subject.attribute().isEmpty()) {
      attributes.put("subject", subject.attribute());
    }
    if (event instanceof Event.Added added
        && Long.compareUnsigned(added.item().entry().id().ms(), MAX_TIME_MS) < 0) {
      attributes.put(
          "time", Instant.ofEpochMilli(added.item().entry().id().ms()).toString());
    }
    return attributes;
  }

  private void writeStructured(Event event, Subject subject, JsonGenerator json)
      throws IOException {
    json.writeStartObject();
    for (Map.Entry<String, String> attribute : attributes(event, subject).entrySet()) {
      json.writeStringField(attribute.getKey(), attribute.getValue());
    }
    json.writeStringField("datacontenttype", "application/json");
    json.writeFieldName("data");
    writeData(event, subject, json);
    json.writeEndObject();
  }

  private void writeData(Event event, Subject subject, JsonGenerator json) throws IOException {
    json.writeStartObject();
    json.writeStringField("object", event.key().objectId());
    json.writeStringField("key", subject.text());
    if (subject.bytes() != null) {
      json.writeBinaryField("keyBase64", subject.bytes().toByteArray());
    }
    if (event instanceof Event.Added added) {
      writeEntry(added.item().entry(), subject.isRedisKey(), json);
    } else if (event instanceof Event.Changed changed && changed.state().value() != null) {
      writeState(changed.state(), json);
    }
    json.writeEndObject();
  }

  private static String type(Event event) {
    if (!(event instanceof Event.Changed changed)) {
      return "io.miso.entry.added";
    }
    if (changed.state().value() != null) {
      return "io.miso.key.changed";
    }
    return changed.state().hasExpired() ? "io.miso.key.expired" : "io.miso.key.deleted";
  }

  /** An SDK reads the single field {@code value} as a plain element, but for a Redis client it is a field like any other. */
  private static void writeEntry(AppendLog.Entry entry, boolean isRedisKey, JsonGenerator json)
      throws IOException {
    Value element = LogPayloads.element(entry.payload());
    boolean isPlain = !(element instanceof ObjectValue || element instanceof ArrayValue);
    json.writeStringField("entry", entry.id().toString());
    json.writeFieldName("value");
    if (isRedisKey && isPlain) {
      element = Value.object(Map.of("value", element));
    }
    JsonValues.write(element, json);
  }

  private void writeState(KeyState state, JsonGenerator json) throws IOException {
    Crdt<?> value = Objects.requireNonNull(state.value());
    json.writeStringField("type", value.type().label());
    if (value.weight() > maxEventBytes) {
      json.writeBooleanField("omitted", true);
    } else {
      json.writeFieldName("value");
      if (spec.getBinary() || state.hashedJson() == null) {
        ReadableValue.write(value, json);
      } else {
        ByteStrings.writeJson(state.hashedJson(), json);
      }
    }
    ReadableValue.writeExpiry(value.endMs(), json);
  }
}
