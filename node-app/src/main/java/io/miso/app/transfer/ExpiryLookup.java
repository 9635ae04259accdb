package io.miso.app.transfer;

import io.miso.app.export.Content;
import io.miso.app.value.TypedPlace;
import io.miso.sdk.Batch;
import io.miso.sdk.ElementType;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

/** Reads the expiry times of many CRDTs or map fields of one object, in batches. */
record ExpiryLookup(StatefulObject object) {
  private static final long MAX_BATCH_BYTES = 1 << 20;

  /** Returns the expiry times of the CRDTs that have one. */
  Map<String, Instant> ofCrdts(Map<String, CrdtKind> kinds) {
    List<Map.Entry<String, CrdtKind>> expirable = kinds.entrySet().stream()
        .filter(crdt -> crdt.getValue() != CrdtKind.BOUNDED_COUNTER)
        .toList();
    Map<String, Instant> times = new HashMap<>();
    ask(
            expirable,
            crdt -> Weight.of(crdt.getKey()),
            (batch, crdt) -> new TypedPlace<>(batch, crdt.getKey(), crdt.getValue(), crdt.getKey())
                .expiring()
                .expiresAtAsync())
        .forEach((crdt, time) -> times.put(crdt.getKey(), time));
    return times;
  }

  /** Returns the expiry times of the fields that have their own. */
  Map<Content.Field, Instant> ofFields(String map, Collection<Content.Field> fields) {
    return ask(
        fields,
        field -> Weight.of(map) + Weight.of(field),
        (batch, field) -> new TypedPlace<>(
                batch.getORMap(map, ElementType.ELEMENT), field.key(), field.kind(), map)
            .expiring()
            .expiresAtAsync());
  }

  /** Returns the fields whose key is no longer in the map. */
  Set<Content.Field> missing(String map, Collection<Content.Field> fields) {
    return ask(
            fields,
            field -> Weight.of(map) + Weight.of(field),
            (batch, field) -> batch
                .getORMap(map, ElementType.ELEMENT)
                .containsAsync(field.key())
                .thenApply(contains -> contains ? Optional.empty() : Optional.of(field)))
        .keySet();
  }

  /** Performs one read for each subject, and returns the results that are not empty. */
  private <S, R> Map<S, R> ask(
      Collection<S> subjects,
      ToLongFunction<S> weight,
      BiFunction<Batch, S, CompletionStage<Optional<R>>> read) {
    Map<S, R> results = new HashMap<>();
    Iterator<S> remaining = subjects.iterator();
    while (remaining.hasNext()) {
      Batch batch = object.batch();
      Map<S, CompletionStage<Optional<R>>> pending = new HashMap<>();
      long bytes = 0;
      while (remaining.hasNext()
          && pending.size() < ObjectSnapshot.MAX_CRDTS
          && bytes < MAX_BATCH_BYTES) {
        S subject = remaining.next();
        pending.put(subject, read.apply(batch, subject));
        bytes += weight.applyAsLong(subject);
      }
      batch.apply();
      pending.forEach((subject, result) ->
          TypedPlace.awaited(result).ifPresent(value -> results.put(subject, value)));
    }
    return results;
  }
}
