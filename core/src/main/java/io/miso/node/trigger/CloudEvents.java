package io.miso.node.trigger;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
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
import io.miso.node.settings.TriggerSpecs;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Builds a trigger's requests: CloudEvents 1.0 in structured mode, signed according to Standard Webhooks. Names and values appear only in the body. */
final class CloudEvents {

  private static final String HMAC = "HmacSHA256";
  private static final int ENVELOPE_BYTES = 350;

  /** RFC 3339 has no later times, but clients can choose any id for an entry. */
  private static final long MAX_TIME_MS = Instant.parse("9999-12-31T00:00:00Z").toEpochMilli();

  /** CloudEvents forbids control characters and noncharacters in attributes. */
  private static final Pattern FORBIDDEN =
      Pattern.compile("[\\p{Cc}\\p{IsNoncharacter_Code_Point}]");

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
    try {
      this.signer = Mac.getInstance(HMAC);
      signer.init(new SecretKeySpec(TriggerSpecs.key(spec.getSecret()), HMAC));
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every Java platform has " + HMAC, e);
    }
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

  Webhooks.Request request(List<Event> events, long timeMs) {
    ByteString body = body(events);
    String id = EventIds.ofRequest(events);
    String timestamp = Long.toString(timeMs / 1_000);
    return new Webhooks.Request(
        url,
        Map.of(
            "content-type",
            spec.getBatch() > 1
                ? "application/cloudevents-batch+json"
                : "application/cloudevents+json",
            "webhook-id",
            id,
            "webhook-timestamp",
            timestamp,
            "webhook-signature",
            signature(id, timestamp, body)),
        body,
        Duration.ofMillis(spec.getTimeoutMs()));
  }

  String signature(String id, String timestamp, ByteString body) {
    signer.update((id + "." + timestamp + ".").getBytes(UTF_8));
    body.asReadOnlyByteBufferList().forEach(signer::update);
    return "v1," + Base64.getEncoder().encodeToString(signer.doFinal());
  }

  private ByteString body(List<Event> events) {
    Map<Key, Subject> subjects = new HashMap<>();
    return UnsafeByteOperations.unsafeWrap(ByteStrings.json(json -> {
      if (spec.getBatch() > 1) {
        json.writeStartArray();
      }
      for (Event event : events) {
        write(event, subjects.computeIfAbsent(event.key(), this::subject), json);
      }
      if (spec.getBatch() > 1) {
        json.writeEndArray();
      }
    }));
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

  private void write(Event event, Subject subject, JsonGenerator json) throws IOException {
    json.writeStartObject();
    json.writeStringField("specversion", "1.0");
    json.writeStringField("id", event.id());
    json.writeStringField("source", source);
    json.writeStringField("type", type(event));
    if (!subject.attribute().isEmpty()) {
      json.writeStringField("subject", subject.attribute());
    }
    if (event instanceof Event.Added added
        && Long.compareUnsigned(added.item().entry().id().ms(), MAX_TIME_MS) < 0) {
      json.writeStringField(
          "time", Instant.ofEpochMilli(added.item().entry().id().ms()).toString());
    }
    json.writeStringField("datacontenttype", "application/json");
    json.writeObjectFieldStart("data");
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
      ByteStrings.writeJson(state.json(), json);
    }
    ReadableValue.writeExpiry(value.endMs(), json);
  }
}
