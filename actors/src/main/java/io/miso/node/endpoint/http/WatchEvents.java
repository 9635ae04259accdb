package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.object;

import akka.util.ByteString;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.engine.watch.SentEntries;
import io.miso.node.operation.OperationResult;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Encodes the server-sent events of a watch. */
final class WatchEvents {
  static final int MAX_DATA_BYTES = 1 << 20;

  /** Follows the initial values. */
  static final ByteString READY = event("ready", JsonWriter.line(Map.of()));

  /** A comment, which keeps proxies from closing the stream and lets the node notice a closed connection. */
  static final ByteString HEARTBEAT = ByteString.fromString(":\n\n");

  private WatchEvents() {}

  static Object schema() {
    Object data = object(
        "type", "string",
        "contentMediaType", "application/json",
        "description",
            "For change: name, type, exists, and the members of a get or a problem. A live query has object and kind instead of name, type and exists. For error: a problem.");
    Object name = object("type", "string", "enum", List.of("change", "ready", "error"));
    return Schemas.record(object("event", name, "data", data));
  }

  /**
   * Returns the event for a CRDT's latest state. A value that cannot be sent is replaced by a problem, and the watch continues.
   */
  static ByteString change(WatchEvent seen) {
    CrdtType type = seen.key().type();
    return change(
        seen.key().name(),
        type,
        seen.exists(),
        () -> {
          if (seen.part() != null) {
            throw tooLarge();
          }
          return ResultValues.whole(type, seen.value());
        },
        () -> {});
  }

  /**
   * Returns the event for a document of a live query.
   *
   * @param wasInResult true if an earlier event had the document, and it has not left since
   */
  static ByteString match(WatchEvent seen, boolean wasInResult) {
    Map<String, Object> data = object("object", ObjectIds.format(seen.key().object()));
    if (!seen.exists()) {
      data.put("kind", "left");
      return change(data, Map::of, () -> {});
    }
    data.put("kind", wasInResult ? "changed" : "entered");
    return change(data, () -> ResultValues.whole(seen.key().type(), seen.value()), () -> {});
  }

  /** Returns the event for a log's latest state, without the entries that earlier events had. */
  static ByteString newEntries(WatchEvent seen, SentEntries sent) {
    String name = seen.key().name();
    if (!seen.exists()) {
      sent.forget(name);
      return change(seen);
    }
    SentEntries.News news = sent.next(name, (OperationResult.Items) seen.value());
    return change(
        name,
        CrdtType.LOG,
        true,
        () -> {
          Map<String, Object> members = ResultValues.whole(CrdtType.LOG, news.page());
          members.put(
              "omitted", news.known().stream().mapToInt(SentEntries.Run::count).sum());
          return members;
        },
        () -> sent.forget(name));
  }

  private static ByteString change(
      String name,
      CrdtType type,
      boolean exists,
      Supplier<Map<String, Object>> value,
      Runnable ifUnsent) {
    return change(object("name", name, "type", type.label(), "exists", exists), value, ifUnsent);
  }

  private static ByteString change(
      Map<String, Object> data, Supplier<Map<String, Object>> value, Runnable ifUnsent) {
    try {
      Map<String, Object> withValue = object();
      withValue.putAll(data);
      withValue.putAll(value.get());
      return event(
          "change", JsonWriter.line(withValue, MAX_DATA_BYTES).orElseThrow(WatchEvents::tooLarge));
    } catch (Problem problem) {
      ifUnsent.run();
      data.put("problem", problem.json());
      return event("change", JsonWriter.line(data));
    }
  }

  /** Returns the last event of a watch. */
  static ByteString error(Throwable failure) {
    return event("error", JsonWriter.line(Problem.of(failure).json()));
  }

  private static Problem tooLarge() {
    return new Problem(
        ProblemType.RESULT_TOO_LARGE,
        "the value exceeds the " + MAX_DATA_BYTES + " bytes of an event; read it with get or scan");
  }

  private static ByteString event(String name, ByteString dataLine) {
    return ByteString.fromString("event: " + name + "\ndata: ")
        .concat(dataLine)
        .concat(ByteString.fromString("\n"));
  }
}
