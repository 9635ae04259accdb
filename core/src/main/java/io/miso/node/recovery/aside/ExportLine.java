package io.miso.node.recovery.aside;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A decoded line of an {@link ExportFile}.
 *
 * @param preview the start of the readable value
 * @param isPart true if the state is one chunk of a large collection
 */
record ExportLine(CrdtKey key, Crdt<?> state, String preview, boolean isPart) {
  private static final int PREVIEW_BYTES = 60;
  private static final List<String> ADDRESS = List.of("function", "object", "name");
  private static final JsonFactory JSON = JsonFactory.builder()
      .streamReadConstraints(StreamReadConstraints.builder()
          .maxStringLength(Integer.MAX_VALUE)
          .maxNameLength(Integer.MAX_VALUE)
          .build())
      .build();

  /** Returns true if nothing is left to restore. A part without content can still have the resets or expiry times of another part's elements. */
  boolean hasExpired(long nowMs) {
    Crdt<?> visible = state.at(nowMs);
    return isPart ? visible.entryCount() == 0 : !visible.isLive();
  }

  /**
   * Returns a line if it is selected. Only then is its state decoded, which is the expensive part.
   *
   * @throws IOException if the line is damaged
   */
  static Optional<ExportLine> parse(byte[] line, Selection selection) throws IOException {
    try (JsonParser json = JSON.createParser(line)) {
      return parse(json, line, selection);
    } catch (JsonProcessingException e) {
      throw new IOException("it is not valid JSON", e);
    } catch (MalformedStateException | IllegalArgumentException e) {
      throw new IOException("its state is not valid: " + e.getMessage(), e);
    }
  }

  private static Optional<ExportLine> parse(JsonParser json, byte[] line, Selection selection)
      throws IOException, MalformedStateException {
    Map<String, String> members = new HashMap<>();
    Crdt<?> state = null;
    json.nextToken();
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      json.nextToken();
      switch (name) {
        case "state" -> state = StateCodec.decode(CrdtState.parseFrom(json.getBinaryValue()));
        case "value" -> members.put(name, preview(json, line));
        default -> members.put(name, json.getValueAsString(""));
      }
      json.skipChildren();
      if (members.keySet().containsAll(ADDRESS)
          && !selection.includes(
              required(members, "function"),
              required(members, "object"),
              required(members, "name"))) {
        return Optional.empty();
      }
    }
    if (state == null || json.nextToken() != null) {
      throw new IOException("it is not one JSON object with a 'state'");
    }
    ObjectKey object = new ObjectKey(required(members, "function"), required(members, "object"));
    return Optional.of(new ExportLine(
        new CrdtKey(object, required(members, "name"), state.type()),
        state,
        required(members, "value"),
        members.containsKey("part")));
  }

  private static String preview(JsonParser json, byte[] line) throws IOException {
    int start = (int) json.currentTokenLocation().getByteOffset();
    if (start < 0) {
      throw new IOException("it is not UTF-8");
    }
    json.skipChildren().finishToken();
    int length = (int) json.currentLocation().getByteOffset() - start;
    return new String(line, start, Math.min(length, PREVIEW_BYTES), StandardCharsets.UTF_8)
        + (length > PREVIEW_BYTES ? "..." : "");
  }

  private static String required(Map<String, String> members, String name) throws IOException {
    String text = members.getOrDefault(name, "");
    if (text.isEmpty()) {
      throw new IOException("it has no '" + name + "'");
    }
    return text;
  }
}
