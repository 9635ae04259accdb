package io.miso.app.transfer;

import io.miso.app.connection.ObjectNames;
import io.miso.app.export.Content;
import io.miso.app.value.TypedPlace;
import io.miso.sdk.Batch;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORMap;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Reads the expiry times of many CRDTs or map fields of one object, in batches.
 *
 * <p>A node returns no expiry time both for permanent data and for data that has expired. Each lookup therefore checks in the same batch whether the
 * data exists. A result has an entry only for existing data, and an empty time means that the data is permanent.
 *
 * @param find see {@link ObjectNames#find}
 */
record ExpiryLookup(StatefulObject object, Function<Set<String>, List<CrdtEntry>> find) {
  private static final long MAX_BATCH_BYTES = 1 << 20;

  /** Each subject takes two operations: one for its expiry time and one for its existence. */
  private static final int MAX_SUBJECTS = ObjectSnapshot.MAX_CRDTS / 2;

  ExpiryLookup(ObjectNames names) {
    this(names.object(), names::find);
  }

  /** Returns the expiry times of the CRDTs that exist. */
  Map<String, Optional<Instant>> ofCrdts(Map<String, CrdtKind> kinds) {
    Map<String, Optional<Instant>> times = ofCrdtsWithValueOrTtl(kinds);
    // Only the list distinguishes a permanent counter at 0 from one that does not exist. The list
    // cannot be part of a batch, so the CRDT must be listed both before and after a second lookup.
    Map<String, CrdtKind> blank = listed(kinds, times.keySet());
    times.putAll(ofCrdtsWithValueOrTtl(blank));
    listed(blank, times.keySet()).keySet().forEach(name -> times.put(name, Optional.empty()));
    return times;
  }

  /** Returns the CRDTs that the node lists, except those already found. */
  private Map<String, CrdtKind> listed(Map<String, CrdtKind> kinds, Set<String> found) {
    Map<String, CrdtKind> rest = new HashMap<>(kinds);
    rest.keySet().removeAll(found);
    if (!rest.isEmpty()) {
      rest.keySet()
          .retainAll(
              ObjectSnapshot.kinds(find.apply(rest.keySet()), unknown -> {}).keySet());
    }
    return rest;
  }

  private Map<String, Optional<Instant>> ofCrdtsWithValueOrTtl(Map<String, CrdtKind> kinds) {
    return ask(kinds.keySet(), name -> 2 * Weight.of(name), (batch, name) -> {
      TypedPlace<String> place =
          new TypedPlace<>(batch, name, Objects.requireNonNull(kinds.get(name)), name);
      CompletionStage<Optional<Instant>> time = place.kind().has(CrdtKind.Trait.NO_EXPIRY)
          ? CompletableFuture.completedFuture(Optional.empty())
          : place.expiring().expiresAtAsync();
      return new Pending(time, hasValue(place));
    });
  }

  private static CompletionStage<Boolean> hasValue(TypedPlace<String> place) {
    return switch (place.kind().family()) {
      case SET -> place.set().sizeAsync().thenApply(size -> size > 0);
      case MAP -> place.map().sizeAsync().thenApply(size -> size > 0);
      case SORTED_SET, LIST, LOG, HYPER_LOG_LOG ->
        throw new IllegalArgumentException("a " + place.kind().label() + " is not read in a batch");
      case COUNTER, FLAG, REGISTER, MULTI_VALUE_REGISTER, DOCUMENT ->
        place
            .readAsync()
            .thenApply(value -> !ObjectSnapshot.isBlank(ObjectSnapshot.content(value)));
    };
  }

  /** Returns the own expiry times of the fields whose key is in the map. */
  Map<Content.Field, Optional<Instant>> ofFields(String name, Collection<Content.Field> fields) {
    return ask(fields, field -> 2 * (Weight.of(name) + Weight.of(field)), (batch, field) -> {
      ORMap<Element> map = batch.getORMap(name, ElementType.ELEMENT);
      return new Pending(
          new TypedPlace<>(map, field.key(), field.kind(), name).expiring().expiresAtAsync(),
          map.containsAsync(field.key()));
    });
  }

  /** The two reads of one subject. The time is read first, so data that expires between them does not look permanent. */
  private record Pending(
      CompletionStage<Optional<Instant>> time, CompletionStage<Boolean> hasValue) {
    boolean exists() {
      try {
        return TypedPlace.awaited(time).isPresent() || TypedPlace.awaited(hasValue);
      } catch (MisoException.LimitExceeded | MisoException.OutOfRange valueTooLarge) {
        return true;
      }
    }
  }

  private <S> Map<S, Optional<Instant>> ask(
      Collection<S> subjects, ToLongFunction<S> weight, BiFunction<Batch, S, Pending> read) {
    Map<S, Optional<Instant>> results = new HashMap<>();
    Iterator<S> remaining = subjects.iterator();
    while (remaining.hasNext()) {
      Batch batch = object.batch();
      Map<S, Pending> pending = new HashMap<>();
      long bytes = 0;
      while (remaining.hasNext() && pending.size() < MAX_SUBJECTS && bytes < MAX_BATCH_BYTES) {
        S subject = remaining.next();
        pending.put(subject, read.apply(batch, subject));
        bytes += weight.applyAsLong(subject);
      }
      batch.apply();
      pending.forEach((subject, result) -> {
        if (result.exists()) {
          results.put(subject, TypedPlace.awaited(result.time()));
        }
      });
    }
    return results;
  }
}
