package io.miso.app.conformance.driver;

import io.miso.app.conformance.Protocol;
import io.miso.app.value.ValueLines;
import io.miso.sdk.Batch;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Delivery;
import io.miso.sdk.DeliveryReport;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.NodeInfo;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Executes the runner's commands as SDK calls, and turns their results into responses. */
public final class Commands {
  private final Miso miso;
  private final Consumer<Map<String, @Nullable Object>> lines;
  private final ConcurrentHashMap<Object, Watch> watches = new ConcurrentHashMap<>();
  private final ConditionPerformer conditions = new ConditionPerformer();

  /**
   * Creates the executor of one driver.
   *
   * @param lines receives the watches' notifications
   */
  public Commands(Miso miso, Consumer<Map<String, @Nullable Object>> lines) {
    this.miso = miso;
    this.lines = lines;
  }

  /** Returns the features of the Java SDK, for a driver's greeting. */
  public static List<String> features(boolean isEmbedded) {
    List<String> features = new ArrayList<>(Protocol.TYPES);
    features.addAll(List.of(
        "elements",
        "large",
        "errors",
        "watches",
        "deliveries",
        "batches",
        "scans",
        "expiry",
        "revision1",
        "conditions"));
    if (!isEmbedded) {
      features.addAll(List.of("daemon", "session"));
    }
    return features;
  }

  /** Returns {@code answer} or {@code error}. */
  public Map<String, @Nullable Object> perform(Map<String, @Nullable Object> command) {
    Supplier<CompletionStage<?>> call = () -> call(command);
    Map<String, @Nullable Object> line = new TreeMap<>();
    try {
      line.put(
          "answer",
          command.get("times") instanceof Number times
              ? repeated(call, times.intValue())
              : call.get().toCompletableFuture().join());
    } catch (MisoException e) {
      line.put("error", error(e));
    } catch (CompletionException e) {
      line.put("error", error(cause(e)));
    }
    return line;
  }

  /** Makes the call repeatedly without waiting in between, and counts the outcomes. */
  private static Map<String, Integer> repeated(Supplier<CompletionStage<?>> call, int times) {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      calls.add(call.get().toCompletableFuture());
    }
    Map<String, Integer> counts = new TreeMap<>();
    for (CompletableFuture<?> each : calls) {
      counts.merge(outcome(each), 1, Integer::sum);
    }
    return counts;
  }

  private static String outcome(CompletableFuture<?> call) {
    try {
      call.join();
      return "done";
    } catch (CompletionException e) {
      return cause(e).getClass().getSimpleName();
    }
  }

  private CompletionStage<?> call(Map<String, @Nullable Object> command) {
    String id = (String) command.get("object");
    StatefulObject object =
        id == null || id.isEmpty() ? miso.statefulObject() : miso.statefulObject(id);
    String verb = String.valueOf(command.get("do"));
    String name = String.valueOf(command.get("name"));
    ObjectCrdts crdts = command.get("lasting") instanceof Number ms
        ? object.withTtl(Duration.ofMillis(ms.longValue()))
        : object;
    if (command.get("deliver") instanceof Map<?, ?> wanted) {
      Duration timeout = Duration.ofMillis(Elements.whole(wanted.get("timeoutMs")));
      Delivery delivery = wanted.get("nodes") instanceof Number nodes
          ? crdts.delivery(nodes.intValue(), timeout)
          : crdts.delivery(timeout);
      return perform(delivery, command)
          .thenCompose(done -> delivery.reportAsync())
          .thenApply(Commands::report);
    }
    if (command.get("type") instanceof String || verb.equals("batch")) {
      return perform(crdts, command);
    }
    String prefix = String.valueOf(command.get("value"));
    return switch (verb) {
      case "watch" -> new Watching(watches, lines, command).of(object);
      case "unwatch" -> new Watching(watches, lines, command).end();
      case "sync" ->
        object
            .syncAsync(Duration.ofMillis(Elements.whole(command.get("timeoutMs"))))
            .thenApply(
                result -> nodes(result.acknowledged(), result.missing(), result.unreachable()));
      case "list" -> object.listAsync().thenApply(entries -> entries(entries.stream()));
      case "scanNames" ->
        CompletableFuture.completedFuture(entries(object.scanNames(prefix).stream()));
      case "scanObjects" ->
        CompletableFuture.completedFuture(miso.scanObjects(prefix).stream().toList());
      case "acquire" -> conditions.acquire(object, command);
      case "renew" ->
        conditions
            .lease(command)
            .renewAsync(Duration.ofMillis(Elements.whole(command.get("value"))));
      case "release" -> conditions.lease(command).releaseAsync();
      case "delete" -> object.deleteCrdtAsync(name);
      case "deleteObject" -> object.deleteAsync();
      case "expireObject" ->
        object.expireAfterAsync(Duration.ofMillis(Elements.whole(command.get("value"))));
      default -> throw new IllegalArgumentException("an object does not support '" + verb + "'");
    };
  }

  private CompletionStage<?> perform(ObjectCrdts crdts, Map<String, @Nullable Object> command) {
    if (command.get("operations") instanceof List<?> operations) {
      Batch batch = crdts.batch();
      conditions.guard(batch, command);
      return batch(batch, operations);
    }
    if (ConditionPerformer.takes(String.valueOf(command.get("do")))) {
      return ConditionPerformer.perform(crdts, command);
    }
    return Performer.perform(
        crdts,
        String.valueOf(command.get("type")),
        String.valueOf(command.get("name")),
        command.get("at") instanceof List<?> fields ? fields : List.of(),
        new Performer.Deed(
            String.valueOf(command.get("do")),
            command.get("value"),
            (String) command.get("to"),
            command.get("maxLength") instanceof Number cap ? cap.intValue() : 0,
            new Watching(watches, lines, command)));
  }

  @SuppressWarnings("unchecked") // the names in JSON are text
  private CompletionStage<?> batch(Batch batch, List<?> operations) {
    List<CompletableFuture<?>> results = new ArrayList<>();
    for (Object operation : operations) {
      results.add(perform(batch, (Map<String, @Nullable Object>) operation).toCompletableFuture());
    }
    return batch.applyAsync().thenApply(done -> {
      List<@Nullable Object> answers = new ArrayList<>();
      results.forEach(result -> answers.add(result.join()));
      return answers;
    });
  }

  private static List<Map<String, String>> entries(Stream<CrdtEntry> entries) {
    return entries
        .map(entry -> Map.of("name", entry.name(), "type", ValueLines.label(entry.type())))
        .toList();
  }

  private static Map<String, Object> report(DeliveryReport report) {
    Map<String, Object> all = nodes(report.acknowledged(), report.missing(), report.unreachable());
    all.put("enough", report.enough());
    return all;
  }

  private static Map<String, Object> nodes(
      List<NodeInfo> acknowledged, List<NodeInfo> missing, List<NodeInfo> unreachable) {
    return new TreeMap<>(Map.of(
        "acknowledged", nodes(acknowledged),
        "missing", nodes(missing),
        "unreachable", nodes(unreachable)));
  }

  private static List<Map<String, String>> nodes(List<NodeInfo> nodes) {
    return nodes.stream()
        .map(node -> Map.of("name", node.name(), "nodeId", node.nodeId()))
        .toList();
  }

  private static Map<String, String> error(MisoException e) {
    Map<String, String> error = new TreeMap<>();
    error.put("kind", e.getClass().getSimpleName());
    error.put("message", String.valueOf(e.getMessage()));
    if (e instanceof MisoException.InvalidRequest invalid) {
      error.put("field", invalid.field());
    }
    if (e instanceof MisoException.ConditionFailed failed) {
      error.put("condition", failed.condition().name().toLowerCase(Locale.ROOT));
      error.put("name", failed.name());
    }
    return error;
  }

  /** Any other exception is a bug in the driver or the SDK, and ends the process. */
  private static MisoException cause(CompletionException e) {
    if (e.getCause() instanceof MisoException known) {
      return known;
    }
    throw e;
  }
}
