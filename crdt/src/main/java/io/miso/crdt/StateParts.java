package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Makes deltas from parts of a state. Like a chunk, each has the lifetimes and write times that decide when its writes expire. */
final class StateParts {
  /** A part omits observed writes beyond this weight. */
  private static final long MAX_OBSERVED_WEIGHT = 1 << 20;

  private StateParts() {}

  /** Returns the writes with the given dots. */
  static <S extends CausalCrdt<S, T>, T extends Store<T>> S ofDots(
      CausalCrdt<S, T> whole, CausalContext dots) {
    return dots.isEmpty() ? whole.emptyState() : of(whole, whole.store().within(dots), dots);
  }

  /** Returns some expiring fields of a map, including their expired writes. */
  static ORMap ofFields(ORMap map, Map<Field, ExpiringField> fields) {
    List<Dot> dots = new ArrayList<>();
    for (ExpiringField field : fields.values()) {
      CausalCrdt<?, ?> own = requireNonNull(ExpiringField.ownPart(field));
      dots.addAll(field.dots().toList());
      dots.addAll(creationsOf(map, own.replicaList()));
      dots.addAll(creationsOf(map, own.deadlines().members()));
    }
    return of(map, Fields.of(Map.copyOf(fields)), CausalContext.of(dots));
  }

  /** Returns the dots that created the ids of a field. Its own part expires with the map only if the map's context has them. */
  static List<Dot> creationsOf(CausalCrdt<?, ?> map, Iterable<ReplicaId> fieldIds) {
    List<Dot> creations = new ArrayList<>();
    for (ReplicaId fieldId : fieldIds) {
      for (ReplicaId writer : map.context().replicas()) {
        if (writer.createdFieldId(fieldId)) {
          creations.add(new Dot(writer, fieldId.birth()));
        }
      }
    }
    creations.removeIf(creation -> !map.context().contains(creation));
    return creations;
  }

  private static <S extends CausalCrdt<S, T>, T extends Store<T>> S of(
      CausalCrdt<S, T> whole, T store, CausalContext dots) {
    Set<ReplicaId> writers = new HashSet<>(dots.replicas());
    writers.addAll(store.countingReplicas());
    S late = whole.expiration().observedAfterDeadline().only(writers);
    return whole.create(
        store,
        dots,
        whole.deadlines().withObserved(late.weight() > MAX_OBSERVED_WEIGHT ? null : late),
        whole.writeTimes().filter(writers::contains));
  }
}
