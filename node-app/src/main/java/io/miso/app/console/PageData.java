package io.miso.app.console;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.Query;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.Uri;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.MisoNode;
import io.miso.node.inspection.Excerpt;
import io.miso.node.inspection.Inspection;
import io.miso.node.inspection.Inspection.ShownCrdt;
import io.miso.node.inspection.Inspection.ShownObject;
import io.miso.node.inspection.Page;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.RedisPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Serves the console's data requests. They do not count as use of a function. */
final class PageData {
  /** The number of rows per response. */
  static final int ROWS = 50;

  /** The characters shown of a value in a table, and in the detail view. */
  private static final int SHORT = 120;

  private static final int LONG = 20_000;

  /** The maximum number of nodes listed for a function. */
  private static final int MOST_NAMES = 10;

  private static final Duration LISTS_ARE_KEPT = Duration.ofSeconds(10);

  /**
   * The parameters of a request. An invalid one causes an {@link IllegalArgumentException} that
   * names it.
   */
  private record Question(Query parameters) {

    /** Returns a parameter, or an empty string if it is absent. */
    String text(String name) {
      return parameters.getOrElse(name, "");
    }

    String needed(String name) {
      String value = text(name);
      if (value.isEmpty()) {
        throw new IllegalArgumentException(name + " is missing");
      }
      return value;
    }

    /** Returns a numeric parameter, or 0 if it is absent. */
    long number(String name) {
      String value = parameters.getOrElse(name, "0");
      try {
        long number = Long.parseLong(value);
        if (number >= 0) {
          return number;
        }
      } catch (NumberFormatException e) {
        // Reported below, like a negative number.
      }
      throw new IllegalArgumentException(
          name + " must be a non-negative integer, not '" + value + "'");
    }

    /** Returns the number of rows to skip. */
    int from() {
      return (int) Math.min(number("from"), Integer.MAX_VALUE);
    }
  }

  private record Listing(String function, String object, String search, int from) {}

  private final Inspection inspection;
  private final StatusPoller poller;
  private final RedisKeys keys;
  private final Optional<RedisFigures> redis;
  private final Remembered<ObjectKey, Map<String, Object>> largest =
      new Remembered<>(LISTS_ARE_KEPT);
  private final Remembered<Listing, Page<ShownObject>> objects = new Remembered<>(LISTS_ARE_KEPT);
  private final Remembered<Listing, Page<ShownCrdt>> crdts = new Remembered<>(LISTS_ARE_KEPT);

  PageData(MisoNode node, Optional<RedisPort> port, StatusPoller poller) {
    this.inspection = node.inspection();
    this.poller = poller;
    this.keys = new RedisKeys(inspection);
    this.redis = port.map(RedisFigures::new);
  }

  /**
   * Responds with JSON, with 400 for an invalid request, or with 503 if the node is shutting down.
   *
   * @param subject the last part of the path
   */
  CompletionStage<HttpResponse> answer(String subject, Uri uri) {
    Question question = new Question(uri.query());
    try {
      return switch (subject) {
        case "node" -> node(question.number("after"));
        case "functions" -> functions(question.text("search"), question.from());
        case "objects" -> objects(listing(question, ""));
        case "crdts" -> crdts(listing(question, question.needed("object")));
        case "value" -> value(question);
        case "largest" ->
          largest(new ObjectKey(question.needed("function"), question.needed("object")));
        case "redis" -> redis(question.text("function"));
        default ->
          CompletableFuture.completedFuture(
              Answers.text(StatusCodes.NOT_FOUND, "unknown data endpoint"));
      };
    } catch (IllegalArgumentException e) {
      return CompletableFuture.completedFuture(
          Answers.text(StatusCodes.BAD_REQUEST, String.valueOf(e.getMessage())));
    }
  }

  private static Listing listing(Question question, String object) {
    return new Listing(
        question.needed("function"), object, question.text("search"), question.from());
  }

  private CompletionStage<HttpResponse> node(long afterMs) {
    return ofStatus(status -> new NodeFigures(status, poller.history()).members(afterMs));
  }

  private CompletionStage<HttpResponse> ofStatus(
      Function<StatusResponse, Map<String, Object>> members) {
    return poller
        .status()
        .handleAsync((status, failure) -> failure == null
            ? Answers.json(members.apply(status))
            : Answers.text(StatusCodes.SERVICE_UNAVAILABLE, "the node is shutting down"));
  }

  private CompletionStage<HttpResponse> functions(String search, int from) {
    return ofStatus(status -> rows(
        Page.of(status.getFunctionsList(), FunctionStatus::getFunction, search, from, ROWS),
        (function, row) -> {
          row.put("name", function.getFunction());
          row.put("runs", function.getInterested());
          row.put("keeps", function.getKeeps());
          row.put("instances", function.getInstances());
          row.put("crdts", function.getCrdts());
          row.put("heapBytes", function.getHeapBytes());
          row.put("diskBytes", function.getDiskBytes());
          row.put("quotaBytes", function.getQuotaBytes());
          row.put("full", function.getFull());
          row.put("nodesInAll", function.getInterestedPeersCount());
          row.put(
              "nodes",
              function.getInterestedPeersList().stream().limit(MOST_NAMES).toList());
        }));
  }

  private CompletionStage<HttpResponse> objects(Listing listing) {
    return answered(() -> rows(
        objects.get(
            listing,
            () -> inspection.objects(listing.function(), listing.search(), listing.from(), ROWS)),
        (object, row) -> {
          row.put("id", object.id());
          row.put("isDefault", object.isDefault());
          row.put("crdts", object.crdts());
          row.put("isDatabase", new ObjectKey(listing.function(), object.id()).isDatabase());
        }));
  }

  private CompletionStage<HttpResponse> crdts(Listing listing) {
    ObjectKey object = new ObjectKey(listing.function(), listing.object());
    Optional<Predicate<String>> pattern =
        object.isDatabase() ? RedisKeys.pattern(listing.search()) : Optional.empty();
    Supplier<Page<ShownCrdt>> find = () -> pattern
        .map(matches -> inspection.crdts(object, matches, listing.from(), ROWS))
        .orElseGet(() -> inspection.crdts(object, listing.search(), listing.from(), ROWS));
    return answered(() -> rows(crdts.get(listing, find), (crdt, row) -> {
      row.put("name", crdt.key().name());
      row.put("type", crdt.type());
      row.putAll(excerpt(crdt.key(), SHORT));
      if (object.isDatabase()) {
        row.putAll(keys.members(crdt.key()));
      }
    }));
  }

  private CompletionStage<HttpResponse> largest(ObjectKey database) {
    if (!database.isDatabase()) {
      throw new IllegalArgumentException("object must be a database, such as db0");
    }
    return answered(() -> largest.get(database, () -> keys.largest(database)));
  }

  private CompletionStage<HttpResponse> redis(String function) {
    return redis
        .map(figures -> figures.members(function).thenApply(Answers::json))
        .orElseGet(() -> CompletableFuture.completedFuture(
            Answers.text(StatusCodes.NOT_FOUND, "the Redis port is off")));
  }

  private CompletionStage<HttpResponse> value(Question question) {
    ObjectKey object = new ObjectKey(question.needed("function"), question.needed("object"));
    CrdtKey key = inspection
        .crdt(object, question.text("name"), question.needed("type"))
        .orElseThrow(() -> new IllegalArgumentException("type is not a known data type"));
    return answered(() -> excerpt(key, LONG));
  }

  private static CompletionStage<HttpResponse> answered(Supplier<Map<String, Object>> members) {
    return CompletableFuture.supplyAsync(() -> Answers.json(members.get()));
  }

  /** Returns the start of a value. A CRDT that was deleted in the meantime has no text. */
  private Map<String, Object> excerpt(CrdtKey key, int longest) {
    Map<String, Object> members = new LinkedHashMap<>();
    inspection.value(key, longest).ifPresent(value -> {
      members.put("text", value.text());
      members.put("isCut", value.isCut());
      if (Excerpt.hasEntries(key)) {
        members.put("entries", EntryRows.of(value));
      }
      value.elements().ifPresent(elements -> members.put("elements", elements));
    });
    return members;
  }

  private static <T> Map<String, Object> rows(
      Page<T> page, BiConsumer<T, Map<String, Object>> members) {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (T each : page.rows()) {
      Map<String, Object> row = new LinkedHashMap<>();
      members.accept(each, row);
      rows.add(row);
    }
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("found", page.found());
    all.put("rowsAtMost", ROWS);
    all.put("rows", rows);
    return all;
  }
}
