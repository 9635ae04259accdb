package io.miso.node.engine.types;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CellBased;
import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ElementList;
import io.miso.crdt.Field;
import io.miso.crdt.HyperLogLog;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers the questions about a {@link CellBased} state as its listed {@linkplain Views view}. */
final class ViewReads {

  /** An array is one value, which cannot be sent in parts and so must fit every frame. */
  private static final long MAX_ARRAY_BYTES = 1 << 20;

  private ViewReads() {}

  static OperationResult read(Crdt<?> state) {
    if (Views.isMap(state)) {
      CellBased map = (CellBased) state;
      return new OperationResult.Entries(ComputedList.of(
          VisibleKeys.of(map.storedKeys(), map.size(), key -> Views.get(state, key) != null),
          key -> new OperationResult.Entry(
              new Field(key, CrdtType.LWW_REGISTER),
              new OperationResult.Values(List.of(Objects.requireNonNull(Views.get(state, key)))))));
    }
    if (!state.isLive()) {
      return new OperationResult.Values(List.of());
    }
    List<Value> elements = elements(state);
    if (elements == null) {
      return new OperationResult.Values(List.of(scalar(state)));
    }
    return fitsOneValue(elements)
        ? new OperationResult.Values(List.of(Value.array(elements)))
        : StepResult.of(new Refused(
            Reason.LIMIT,
            "",
            "the " + state.type().label()
                + " is larger than 1 MiB, so it cannot be read as one value;"
                + " scan it under its own type, or through the Redis port"));
  }

  /** Returns the entries of a map view in canonical order. */
  static Stream<CountingMap.Entry> entries(Crdt<?> map) {
    return ((CellBased) map).storedKeys().stream().mapMulti((key, entries) -> {
      Value value = Views.get(map, key);
      if (value != null) {
        entries.accept(new CountingMap.Entry(key, value));
      }
    });
  }

  /** Returns a lazy list of the elements of a list or log, or null for another type. */
  static @Nullable List<Value> elements(Crdt<?> state) {
    if (state instanceof AppendLog log) {
      return ComputedList.of(
          log.entries(),
          entry -> Value.object(
              Map.of("id", Value.of(entry.id().toString()), "value", entry.payload())));
    }
    return state instanceof ElementList list ? list.elements() : null;
  }

  static Value scalar(Crdt<?> state) {
    return state instanceof CountingRegister register
        ? Objects.requireNonNullElse(register.value(), Value.nullValue())
        : Value.of(((HyperLogLog) state).count());
  }

  private static boolean fitsOneValue(List<Value> elements) {
    long bytes = 0;
    for (int i = 0; i < elements.size() && bytes <= MAX_ARRAY_BYTES; i++) {
      bytes += elements.get(i).weight();
    }
    return bytes <= MAX_ARRAY_BYTES;
  }

  /** Returns null if the view does not support the question. */
  static @Nullable OperationResult answer(Crdt<?> state, Question.What question) {
    if (!Views.isMap(state) || !(question instanceof Question.OfCollection collection)) {
      return null;
    }
    CellBased map = (CellBased) state;
    Predicate<Value> isPresent = key -> Views.get(state, key) != null;
    Supplier<Pager<?>> sorted =
        () -> new Pager<>(map.storedKeys(), map.keyIndex(), Function.identity(), isPresent);
    return switch (collection.kind()) {
      case CONTAINS -> new FormLookup(isPresent, sorted).answer((Question.Contains) question);
      case COUNT -> new StepResult.Count(map.size());
      case RANGE -> sorted.get().page((Question.Range) question);
    };
  }
}
