package io.miso.app.transfer;

import io.miso.app.connection.ObjectNames;
import io.miso.app.export.Content;
import io.miso.app.export.Expiry;
import io.miso.app.process.Stopwatch;
import io.miso.app.value.TypedPlace;
import io.miso.app.value.ValueLines;
import io.miso.sdk.Batch;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Element;
import io.miso.sdk.MapValue;
import io.miso.sdk.MisoException;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.proxy.Families;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Reads CRDTs of an object together, so that a concurrent batch is seen completely or not at all.
 */
final class ObjectSnapshot {
  /** The maximum number of operations in a batch. */
  static final int MAX_CRDTS = 4096;

  private static final Set<Content> BLANK = Set.of(
      new Content.Count(0),
      new Content.Flag(false),
      new Content.One(Optional.empty()),
      new Content.Entries(Map.of()));

  private ObjectSnapshot() {}

  /** The outcome of reading one CRDT. */
  sealed interface Reading {

    /**
     * The CRDT's value.
     *
     * @param isAlone whether it was too large to be read with the others, and so was read later
     */
    record Shown(Content content, Expiry expiry, boolean isAlone) implements Reading {}

    /** The CRDT's value cannot be read. */
    record Untold(String reason) implements Reading {}
  }

  /** Returns the types of listed CRDTs by name, in the same order. The entries of unknown types go to the consumer. */
  static Map<String, CrdtKind> kinds(List<CrdtEntry> listed, Consumer<CrdtEntry> unknown) {
    Map<String, CrdtKind> kinds = new LinkedHashMap<>();
    for (CrdtEntry entry : listed) {
      // If a name has two types, the node serves the first.
      ValueLines.kind(entry.type())
          .ifPresentOrElse(
              kind -> kinds.merge(
                  entry.name(), kind, (one, other) -> one.compareTo(other) < 0 ? one : other),
              () -> unknown.accept(entry));
    }
    return kinds;
  }

  /** Reads a set that exceeds a batch in pages, or returns nothing to have it read whole. */
  interface SetScanner {
    SetScanner NONE = (name, kind) -> Optional.empty();

    Optional<Content> scan(String name, CrdtKind kind);
  }

  /** Receives the results, one CRDT at a time. */
  interface Receiver {
    void take(String name, CrdtKind kind, Reading reading) throws IOException;
  }

  /** Like {@link #read(ExpiryLookup, Map, Receiver)}, and also finds the bounded counters that spread continuously. */
  static void read(
      ObjectNames names, Map<String, CrdtKind> kinds, SetScanner sets, Receiver receiver)
      throws IOException {
    Map<String, CrdtKind> bounded = new HashMap<>(kinds);
    bounded.values().removeIf(kind -> kind != CrdtKind.BOUNDED_COUNTER);
    Set<String> spreading = names.spreading(bounded.keySet());
    read(
        new ExpiryLookup(names),
        kinds,
        sets,
        (name, kind, reading) ->
            receiver.take(name, kind, spreading.contains(name) ? asSpreading(reading) : reading),
        true);
  }

  private static Reading asSpreading(Reading reading) {
    return reading instanceof Reading.Shown shown && shown.content() instanceof Content.Count count
        ? new Reading.Shown(new Content.Count(count.value(), true), shown.expiry(), shown.isAlone())
        : reading;
  }

  /**
   * Reads CRDTs with their expiry times. CRDTs that no longer exist are skipped.
   *
   * <p>The expiry times do not fit into the batch that reads the values, so they are read before and after it; see {@link ExpiryWindow}.
   *
   * @param kinds at most {@link #MAX_CRDTS}
   */
  static void read(ExpiryLookup lookup, Map<String, CrdtKind> kinds, Receiver receiver)
      throws IOException {
    read(lookup, kinds, SetScanner.NONE, receiver, true);
  }

  private static void read(
      ExpiryLookup lookup,
      Map<String, CrdtKind> kinds,
      SetScanner sets,
      Receiver receiver,
      boolean mayRepeat)
      throws IOException {
    StatefulObject object = lookup.object();
    Map<String, Map<Content.Field, Optional<Instant>>> fieldsBefore = fieldTimes(lookup, kinds);
    Map<String, Optional<Instant>> before = lookup.ofCrdts(kinds);
    Map<String, CompletionStage<Content>> contents = readTogether(object, kinds);
    Map<String, Optional<Instant>> after = lookup.ofCrdts(kinds);
    for (Map.Entry<String, CompletionStage<Content>> each : contents.entrySet()) {
      String name = each.getKey();
      CrdtKind kind = Objects.requireNonNull(kinds.get(name));
      Reading reading = reading(object, name, kind, sets, each.getValue());
      if (!(reading instanceof Reading.Shown shown)) {
        receiver.take(name, kind, reading);
        continue;
      }
      // A value that was read alone is newer than the second lookup.
      ExpiryWindow<String> crdts = shown.isAlone()
          ? new ExpiryWindow<>(after, lookup.ofCrdts(Map.of(name, kind)))
          : new ExpiryWindow<>(before, after);
      if (!crdts.knows(name) || (isBlank(shown.content()) && !crdts.after().containsKey(name))) {
        continue;
      }
      Set<Content.Field> keys =
          shown.content() instanceof Content.Entries entries ? entries.all().keySet() : Set.of();
      ExpiryWindow<Content.Field> fields = new ExpiryWindow<>(
          fieldsBefore.getOrDefault(name, Map.of()), lookup.ofFields(name, keys));
      Instant now = Stopwatch.now();
      if (mayRepeat
          && (crdts.mayBeRecreated(name, now)
              || keys.stream().anyMatch(field -> fields.mayBeRecreated(field, now)))) {
        read(lookup, Map.of(name, kind), sets, receiver, false);
      } else {
        receiver.take(name, kind, withExpiry(shown, crdts.time(name), fields));
      }
    }
  }

  private static Map<String, Map<Content.Field, Optional<Instant>>> fieldTimes(
      ExpiryLookup lookup, Map<String, CrdtKind> kinds) {
    Map<String, CrdtKind> maps = new HashMap<>(kinds);
    maps.values().removeIf(kind -> kind != CrdtKind.OR_MAP);
    Map<String, Map<Content.Field, Optional<Instant>>> times = new HashMap<>();
    readTogether(lookup.object(), maps).forEach((name, content) -> {
      if (reading(lookup.object(), name, CrdtKind.OR_MAP, SetScanner.NONE, content)
              instanceof Reading.Shown shown
          && shown.content() instanceof Content.Entries entries) {
        times.put(name, lookup.ofFields(name, entries.all().keySet()));
      }
    });
    return times;
  }

  private static Reading withExpiry(
      Reading.Shown shown, Optional<Instant> time, ExpiryWindow<Content.Field> window) {
    if (!(shown.content() instanceof Content.Entries entries)) {
      return new Reading.Shown(shown.content(), new Expiry(time, Map.of(), true), shown.isAlone());
    }
    Map<Content.Field, Content> fields = new LinkedHashMap<>(entries.all());
    fields.keySet().removeIf(field -> !window.knows(field));
    Map<Content.Field, Instant> times = new HashMap<>();
    fields.keySet().forEach(field -> window.time(field).ifPresent(own -> times.put(field, own)));
    return new Reading.Shown(
        new Content.Entries(fields), new Expiry(time, times, true), shown.isAlone());
  }

  /** Returns whether an expired or deleted CRDT would read the same. */
  static boolean isBlank(Content content) {
    return content instanceof Content.Elements set ? set.all().isEmpty() : BLANK.contains(content);
  }

  /** Reads the values in one batch. A value that does not fit the response fails with {@code LimitExceeded}. */
  private static Map<String, CompletionStage<Content>> readTogether(
      StatefulObject object, Map<String, CrdtKind> kinds) {
    Map<String, CompletionStage<Content>> contents = new LinkedHashMap<>();
    if (!kinds.isEmpty()) {
      Batch batch = object.batch();
      kinds.forEach((name, kind) -> contents.put(name, asked(batch, name, kind)));
      batch.apply();
    }
    return contents;
  }

  private static Reading reading(
      StatefulObject object,
      String name,
      CrdtKind kind,
      SetScanner sets,
      CompletionStage<Content> told) {
    try {
      return new Reading.Shown(TypedPlace.awaited(told), Expiry.UNKNOWN, false);
    } catch (MisoException.LimitExceeded tooLargeForTheBatch) {
      return alone(object, name, kind, sets);
    } catch (MisoException.OutOfRange | MisoException.WrongType e) {
      return new Reading.Untold(String.valueOf(e.getMessage()));
    }
  }

  private static Reading alone(ObjectCrdts object, String name, CrdtKind kind, SetScanner sets) {
    try {
      Optional<Content> scanned =
          kind.family() == CrdtKind.Family.SET ? sets.scan(name, kind) : Optional.empty();
      return new Reading.Shown(
          scanned.orElseGet(() -> TypedPlace.awaited(asked(object, name, kind))),
          Expiry.UNKNOWN,
          true);
    } catch (MisoException.OutOfRange | MisoException.WrongType | MisoException.LimitExceeded e) {
      return new Reading.Untold(String.valueOf(e.getMessage()));
    }
  }

  private static CompletionStage<Content> asked(ObjectCrdts crdts, String name, CrdtKind kind) {
    return new TypedPlace<>(crdts, name, kind, name).readAsync().thenApply(ObjectSnapshot::content);
  }

  /** Converts the result of {@link TypedPlace#read}. */
  @SuppressWarnings("unchecked")
  static Content content(Object value) {
    if (value instanceof Long count) {
      return new Content.Count(count);
    }
    if (value instanceof Boolean on) {
      return new Content.Flag(on);
    }
    if (value instanceof Set<?> elements) {
      return new Content.Elements((Set<Element>) elements);
    }
    if (value instanceof Optional<?> element) {
      return new Content.One((Optional<Element>) element);
    }
    MapValue<Element> map = (MapValue<Element>) value;
    Map<Content.Field, Content> entries = new LinkedHashMap<>();
    map.types().forEach((key, types) -> {
      for (String type : types) {
        CrdtKind kind = ValueLines.kind(type)
            .orElseThrow(() -> new MisoException.WrongType(
                "the map holds a value of a type that this release does not know: " + type));
        entries.put(new Content.Field(key, kind), content(Families.value(map, key, kind)));
      }
    });
    return new Content.Entries(entries);
  }
}
