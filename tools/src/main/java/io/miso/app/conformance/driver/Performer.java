package io.miso.app.conformance.driver;

import static io.miso.app.conformance.driver.Elements.element;
import static io.miso.app.conformance.driver.Elements.whole;

import io.miso.app.conformance.Protocol;
import io.miso.sdk.BoundedCounter;
import io.miso.sdk.CrdtFlag;
import io.miso.sdk.CrdtSet;
import io.miso.sdk.Crdts;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Expiring;
import io.miso.sdk.GCounter;
import io.miso.sdk.MVRegister;
import io.miso.sdk.ORMap;
import io.miso.sdk.ORSet;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.PNCounter;
import io.miso.sdk.RWSet;
import io.miso.sdk.Renewable;
import io.miso.sdk.Scan;
import io.miso.sdk.SingleValueRegister;
import io.miso.sdk.Watchable;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes commands on one CRDT with the SDK. Each method is written as a user of that type would
 * write it.
 */
final class Performer {
  private static final ElementType<Element> ANY = ElementType.ELEMENT;

  /**
   * The action of a command.
   *
   * @param verb the command's {@code do}
   * @param value its argument
   * @param to the target node of a transfer
   * @param maxLength the cap of a log; 0 for none
   * @param watching delivers the notifications of a watch
   */
  record Deed(
      String verb, @Nullable Object value, @Nullable String to, int maxLength, Watching watching) {
    IllegalArgumentException unknown() {
      return new IllegalArgumentException("this type does not support '" + verb + "'");
    }
  }

  private Performer() {}

  /**
   * Performs an action on a CRDT, or on a map field nested in it.
   *
   * @param path the type and key of each field, outermost first
   */
  static CompletionStage<?> perform(
      ObjectCrdts object, String type, String name, List<?> path, Deed deed) {
    return switch (type) {
      case "BoundedCounter" -> bounded(object.getBoundedCounter(name), deed);
      case "SortedSet" -> CollectionPerformer.sortedSet(object.getSortedSet(name, ANY), deed);
      case "List" -> CollectionPerformer.list(object.getList(name, ANY), deed);
      case "Log" -> CollectionPerformer.log(object.getLog(name, deed.maxLength, ANY), deed);
      case "HyperLogLog" -> CollectionPerformer.hyperLogLog(object.getHyperLogLog(name, ANY), deed);
      case "Document" -> DocumentPerformer.perform(object.getDocument(name, ANY), deed);
      default -> inside(object, type, name, path, deed);
    };
  }

  private static <K> CompletionStage<?> inside(
      Crdts<K> place, String type, K key, List<?> path, Deed deed) {
    if (!path.isEmpty()) {
      Map<?, ?> field = (Map<?, ?>) path.get(0);
      return inside(
          place.getORMap(key, ANY),
          String.valueOf(field.get("type")),
          element(field.get("key")),
          path.subList(1, path.size()),
          deed);
    }
    return switch (type) {
      case "GCounter" -> counter(place.getGCounter(key), deed);
      case "PNCounter" -> counter(place.getPNCounter(key), deed);
      case "GSet" -> set(place.getGSet(key, ANY), deed);
      case "ORSet" -> set(place.getORSet(key, ANY), deed);
      case "RWSet" -> set(place.getRWSet(key, ANY), deed);
      case "MVRegister" -> register(place.getMVRegister(key, ANY), deed);
      case "LWWRegister" -> register(place.getLWWRegister(key, ANY), deed);
      case "MaxRegister" -> register(place.getMaxRegister(key, ANY), deed);
      case "MinRegister" -> register(place.getMinRegister(key, ANY), deed);
      case "EWFlag" -> flag(place.getEWFlag(key), deed);
      case "DWFlag" -> flag(place.getDWFlag(key), deed);
      case "ORMap" -> map(place.getORMap(key, ANY), deed);
      default -> throw new IllegalArgumentException("unknown type: " + type);
    };
  }

  private static CompletionStage<?> counter(GCounter counter, Deed deed) {
    return switch (deed.verb) {
      case "read" -> counter.getValueAsync().thenApply(Protocol::number);
      case "add" -> counter.addAsync(whole(deed.value)).thenApply(Protocol::number);
      default -> common(counter, Protocol::number, deed);
    };
  }

  private static CompletionStage<?> counter(PNCounter counter, Deed deed) {
    return switch (deed.verb) {
      case "read" -> counter.getValueAsync().thenApply(Protocol::number);
      case "add" -> counter.addAsync(whole(deed.value)).thenApply(Protocol::number);
      case "subtract" -> counter.subtractAsync(whole(deed.value)).thenApply(Protocol::number);
      default -> common(counter, Protocol::number, deed);
    };
  }

  private static CompletionStage<?> bounded(BoundedCounter counter, Deed deed) {
    return switch (deed.verb) {
      case "read" -> counter.getValueAsync().thenApply(Protocol::number);
      case "add" -> counter.addAsync(whole(deed.value)).thenApply(Protocol::number);
      case "watch" -> deed.watching.of(counter, Protocol::number);
      case "subtract" -> counter.subtractAsync(whole(deed.value)).thenApply(Protocol::number);
      case "transfer" -> counter.transferAsync(String.valueOf(deed.to), whole(deed.value));
      case "rights" -> counter.getRightsAsync().thenApply(Protocol::number);
      case "spread" -> counter.spreadAsync().thenApply(Protocol::number);
      case "spreadContinuously" -> counter.spreadContinuouslyAsync().thenApply(Protocol::number);
      case "stopSpreading" -> counter.stopSpreadingAsync();
      default -> throw deed.unknown();
    };
  }

  private static CompletionStage<?> set(CrdtSet<Element> set, Deed deed) {
    return switch (deed.verb) {
      case "read" -> set.getValueAsync().thenApply(Performer::values);
      case "add" -> set.addAsync(element(deed.value));
      case "contains" -> set.containsAsync(element(deed.value));
      case "size" -> set.sizeAsync();
      case "scan" -> scan(set.scan(), deed);
      case "addIfAbsent" -> set.addIfAbsentAsync(element(deed.value));
      case "remove" -> remove(set, deed);
      case "pop" -> pop(set, deed).thenApply(Performer::value);
      default -> common(set, Performer::values, deed);
    };
  }

  private static CompletionStage<?> remove(CrdtSet<Element> set, Deed deed) {
    if (set instanceof ORSet<Element> removing) {
      return removing.removeAsync(element(deed.value));
    }
    if (set instanceof RWSet<Element> removing) {
      return removing.removeAsync(element(deed.value));
    }
    throw deed.unknown();
  }

  private static CompletionStage<Optional<Element>> pop(CrdtSet<Element> set, Deed deed) {
    if (set instanceof ORSet<Element> removing) {
      return removing.popAsync();
    }
    if (set instanceof RWSet<Element> removing) {
      return removing.popAsync();
    }
    throw deed.unknown();
  }

  private static CompletionStage<?> register(MVRegister<Element> register, Deed deed) {
    return switch (deed.verb) {
      case "read" -> register.getValueAsync().thenApply(Performer::values);
      case "assign" -> register.assignAsync(element(deed.value));
      case "assignIfAbsent" -> register.assignIfAbsentAsync(element(deed.value));
      default -> common(register, Performer::values, deed);
    };
  }

  private static CompletionStage<?> register(SingleValueRegister<Element> register, Deed deed) {
    return switch (deed.verb) {
      case "read" -> register.getValueAsync().thenApply(Performer::value);
      case "assign" -> register.assignAsync(element(deed.value));
      case "assignIfAbsent" -> register.assignIfAbsentAsync(element(deed.value));
      default -> common(register, Performer::value, deed);
    };
  }

  /**
   * Performs the actions of all types that can expire.
   *
   * @param plain converts the CRDT's value for the protocol
   */
  static <V, C extends Expiring & Renewable<V> & Watchable<V>> CompletionStage<?> common(
      C crdt, Function<V, @Nullable Object> plain, Deed deed) {
    return switch (deed.verb) {
      case "watch" -> deed.watching.of(crdt, plain);
      case "getAndRenew" ->
        crdt.getAndRenewAsync(Duration.ofMillis(whole(deed.value))).thenApply(plain);
      case "ttl" -> crdt.ttlAsync().thenApply(ttl -> ttl.map(Duration::toMillis).orElse(null));
      case "expireAfter" -> crdt.expireAfterAsync(Duration.ofMillis(whole(deed.value)));
      case "expireAt" -> crdt.expireAtAsync(Instant.ofEpochMilli(whole(deed.value)));
      case "persist" -> crdt.persistAsync();
      case "expiresAt" ->
        crdt.expiresAtAsync().thenApply(end -> end.map(Instant::toEpochMilli).orElse(null));
      default -> throw deed.unknown();
    };
  }

  private static CompletionStage<?> flag(CrdtFlag flag, Deed deed) {
    return switch (deed.verb) {
      case "read" -> flag.getValueAsync();
      case "assign" -> flag.assignAsync(Boolean.TRUE.equals(deed.value));
      default -> common(flag, value -> value, deed);
    };
  }

  private static CompletionStage<?> map(ORMap<Element> map, Deed deed) {
    return switch (deed.verb) {
      case "keys" -> map.keysAsync().thenApply(Performer::values);
      case "contains" -> map.containsAsync(element(deed.value));
      case "size" -> map.sizeAsync();
      case "scan" -> scan(map.scanKeys(), deed);
      case "remove" -> map.removeAsync(element(deed.value));
      default -> common(map, value -> values(value.keys()), deed);
    };
  }

  /** Blocks, as scans do. */
  private static CompletionStage<?> scan(Scan<Element> all, Deed deed) {
    Map<?, ?> range = (Map<?, ?>) Objects.requireNonNull(deed.value);
    Scan<Element> scan = all;
    if (range.containsKey("from")) {
      scan = scan.from(element(range.get("from")));
    }
    if (range.containsKey("until")) {
      scan = scan.until(element(range.get("until")));
    }
    if (range.get("startingWith") instanceof String prefix) {
      scan = scan.startingWith(prefix);
    }
    if (Boolean.TRUE.equals(range.get("reverse"))) {
      scan = scan.reverse();
    }
    if (range.get("limit") instanceof Number limit) {
      scan = scan.limit(limit.intValue());
    }
    return CompletableFuture.completedFuture(scan.stream().map(Elements::value).toList());
  }

  static @Nullable Object value(Optional<Element> element) {
    return element.map(Elements::value).orElse(null);
  }

  static List<Object> values(Collection<Element> elements) {
    return elements.stream().map(Elements::value).toList();
  }
}
