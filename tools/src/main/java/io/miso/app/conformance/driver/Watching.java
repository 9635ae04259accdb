package io.miso.app.conformance.driver;

import io.miso.app.conformance.Protocol;
import io.miso.app.value.ValueLines;
import io.miso.sdk.CrdtChange;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Watch;
import io.miso.sdk.Watchable;
import io.miso.sdk.Watcher;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A watch that a command requests. Its notifications become unsolicited output lines.
 *
 * @param watches all open watches, by number
 * @param lines receives the notifications
 */
record Watching(
    ConcurrentHashMap<Object, Watch> watches,
    Consumer<Map<String, @Nullable Object>> lines,
    Map<String, @Nullable Object> command) {
  private static final ElementType<Element> ANY = ElementType.ELEMENT;

  /** Watches one CRDT, or a value in it. */
  <V> CompletionStage<?> of(Watchable<V> watched, Function<V, @Nullable Object> plain) {
    String name = String.valueOf(command.get("name"));
    String type = String.valueOf(command.get("type"));
    return begin(watched.watch(telling(value -> change(name, type, false, plain.apply(value)))));
  }

  /** Watches an object, or its CRDTs with a name prefix. */
  CompletionStage<?> of(StatefulObject object) {
    Watcher<CrdtChange> watcher = telling(change -> {
      String type = ValueLines.label(change.crdt().type());
      return change(change.crdt().name(), type, change.isDeleted(), value(change, type));
    });
    return begin(
        command.get("prefix") instanceof String prefix
            ? object.watch(prefix, watcher)
            : object.watch(watcher));
  }

  CompletionStage<?> end() {
    Watch watch = watches.remove(number());
    if (watch == null) {
      throw new IllegalArgumentException("there is no watch " + number());
    }
    watch.close();
    return CompletableFuture.completedStage(null);
  }

  private Object number() {
    return String.valueOf(command.get("watch"));
  }

  private CompletionStage<?> begin(Watch watch) {
    watches.put(number(), watch);
    return CompletableFuture.completedStage(null);
  }

  private <V> Watcher<V> telling(Function<V, Map<String, @Nullable Object>> line) {
    return new Watcher<>() {
      @Override
      public void changed(V value) {
        lines.accept(line.apply(value));
      }

      @Override
      public void complete() {
        lines.accept(line(Map.of("complete", true)));
      }
    };
  }

  private Map<String, @Nullable Object> change(
      String name, String type, boolean isDeleted, @Nullable Object value) {
    Map<String, @Nullable Object> line = line(Map.of("name", name, "type", type));
    if (isDeleted) {
      line.put("deleted", true);
    } else {
      line.put("value", value);
    }
    return line;
  }

  private Map<String, @Nullable Object> line(Map<String, Object> members) {
    Map<String, @Nullable Object> line = new TreeMap<>(members);
    line.put("watch", command.get("watch"));
    return line;
  }

  private static @Nullable Object value(CrdtChange change, String type) {
    return switch (type) {
      case "GCounter" -> Protocol.number(change.getGCounter());
      case "PNCounter" -> Protocol.number(change.getPNCounter());
      case "BoundedCounter" -> Protocol.number(change.getBoundedCounter());
      case "GSet" -> Performer.values(change.getGSet(ANY));
      case "ORSet" -> Performer.values(change.getORSet(ANY));
      case "RWSet" -> Performer.values(change.getRWSet(ANY));
      case "MVRegister" -> Performer.values(change.getMVRegister(ANY));
      case "LWWRegister" -> Performer.value(change.getLWWRegister(ANY));
      case "MaxRegister" -> Performer.value(change.getMaxRegister(ANY));
      case "MinRegister" -> Performer.value(change.getMinRegister(ANY));
      case "EWFlag" -> change.getEWFlag();
      case "DWFlag" -> change.getDWFlag();
      case "ORMap" -> Performer.values(change.getORMap(ANY).keys());
      case "SortedSet" -> CollectionPerformer.pairs(change.getSortedSet(ANY).items());
      case "List" -> Performer.values(change.getList(ANY).items());
      case "Log" -> CollectionPerformer.elements(change.getLog(ANY).items());
      case "HyperLogLog" -> Protocol.number(change.getHyperLogLog());
      case "Document" -> Performer.value(change.getDocument(ANY));
      default -> throw new IllegalArgumentException("unknown type: " + type);
    };
  }
}
