package io.miso.app.transfer;

import io.miso.app.connection.ObjectNames;
import io.miso.app.export.Content;
import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.export.Expiry;
import io.miso.app.export.SetView;
import io.miso.app.transfer.Changes.Change;
import io.miso.app.transfer.Changes.Operation;
import io.miso.app.value.TypedPlace;
import io.miso.app.value.ValueLines;
import io.miso.sdk.Crdts;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtKind.Trait;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Computes the changes that make a CRDT match a file. A CRDT that already matches needs none, so an
 * interrupted or repeated import counts nothing twice.
 */
final class Difference {
  /** Whether data that the file lacks is removed. */
  private final boolean isExact;

  private final Consumer<Change> changes;
  private final Consumer<String> notes;

  /**
   * Creates a difference that reports changes as it finds them.
   *
   * @param notes notified if a CRDT will not match the file
   */
  Difference(boolean isExact, Consumer<Change> changes, Consumer<String> notes) {
    this.isExact = isExact;
    this.changes = changes;
    this.notes = notes;
  }

  /** Returns whether the wanted value can be reached only by deleting the present one. */
  static boolean needsDeletion(CrdtKind kind, Content present, Content wanted) {
    boolean isMonotonic = kind.has(Trait.MONOTONIC);
    return switch (kind.family()) {
      case COUNTER ->
        isMonotonic && ((Content.Count) present).value() > ((Content.Count) wanted).value();
      case SET ->
        isMonotonic && !elements(present).stream().allMatch(SetView.lookup(elements(wanted)));
      case REGISTER, DOCUMENT ->
        ((Content.One) present).element().isPresent()
            && !present.equals(wanted)
            && (isMonotonic || ((Content.One) wanted).element().isEmpty());
      case MULTI_VALUE_REGISTER ->
        elements(wanted).isEmpty() && !elements(present).isEmpty();
      case SORTED_SET, LIST, LOG, HYPER_LOG_LOG ->
        CollectionDifference.needsDeletion(present, wanted);
      case FLAG, MAP -> false;
    };
  }

  /** Returns whether an exact import removes a part of a value before it writes. */
  static boolean removesFirst(CrdtKind kind, Content present, Content wanted) {
    if (present instanceof Content.Entries there && wanted instanceof Content.Entries all) {
      return there.all().entrySet().stream().anyMatch(field -> {
        Content staying = all.all().get(field.getKey());
        return staying == null || removesFirst(field.getKey().kind(), field.getValue(), staying);
      });
    }
    return needsDeletion(kind, present, wanted);
  }

  /** The location of a value, under a name or a map key, with the approximate bytes of its path. */
  private record At<K>(Function<ObjectCrdts, Crdts<K>> around, K key, CrdtKind kind, long weight) {

    Operation operation(Function<TypedPlace<K>, CompletionStage<?>> operation) {
      return crdts ->
          operation.apply(new TypedPlace<>(around.apply(crdts), key, kind, String.valueOf(key)));
    }

    Operation add(long amount) {
      return operation(place -> place.addAsync(amount));
    }

    Change with(Element element, Function<TypedPlace<K>, CompletionStage<?>> operation) {
      return Change.of(weight + Weight.of(element), operation(operation));
    }
  }

  /** Like {@link #of}, for a CRDT of any type. */
  void ofAnyType(
      ObjectNames stored, ExportedCrdt crdt, @Nullable Content present, Expiry presentExpiry) {
    if (ValueLines.isCollection(crdt.kind())) {
      ofCollection(new CollectionAccess(stored), crdt, present, presentExpiry);
    } else {
      of(crdt, present, presentExpiry);
    }
  }

  /**
   * Finds the changes of a CRDT in an object.
   *
   * @param present null where it has no content
   * @param presentExpiry the expiry times on the node
   */
  void of(ExportedCrdt crdt, @Nullable Content present, Expiry presentExpiry) {
    At<String> at = new At<>(crdts -> crdts, crdt.name(), crdt.kind(), Weight.of(crdt.name()));
    Expiry wanted = crdt.expiry();
    withExpiry(
        at, present != null, presentExpiry.crdt(), wanted.crdt(), wanted.isRecorded(), inner -> {
          if (crdt.kind() == CrdtKind.OR_MAP) {
            inner.entries(at, present, crdt.content(), presentExpiry, wanted);
          } else {
            inner.find(at, present, crdt.content());
          }
        });
  }

  /** Like {@link #of}, for a sorted set, list, log or HyperLogLog. */
  private void ofCollection(
      CollectionAccess access, ExportedCrdt crdt, @Nullable Content present, Expiry presentExpiry) {
    withExpiry(
        new At<String>(crdts -> crdts, crdt.name(), crdt.kind(), Weight.of(crdt.name())),
        present != null,
        presentExpiry.crdt(),
        crdt.expiry().crdt(),
        crdt.expiry().isRecorded(),
        inner ->
            new CollectionDifference(access, crdt, isExact, inner.changes, notes).find(present));
  }

  /**
   * Finds the changes of a value and adds its expiry time to each. If only the expiry time differs, that is the only change.
   *
   * @param exists whether the node has the value
   * @param isRecorded whether no time in the file means that the value never expires
   */
  private void withExpiry(
      At<?> at,
      boolean exists,
      Optional<Instant> onNode,
      Optional<Instant> inFile,
      boolean isRecorded,
      Consumer<Difference> findContent) {
    Optional<Instant> present = exists ? onNode : Optional.empty();
    // No expiry time on an existing value counts as the latest one.
    boolean outlivesFile = exists
        && inFile.isPresent()
        && present.map(time -> time.isAfter(inFile.get())).orElse(true);
    boolean keepsPresent = inFile.isEmpty() ? !isRecorded : outlivesFile && !isExact;
    Optional<Instant> target = keepsPresent ? present : inFile;
    if (target.isEmpty() && present.isEmpty()) {
      findContent.accept(this);
      return;
    }
    Operation setExpiry = at.operation(place -> target.isPresent()
        ? place.expiring().expireAtAsync(target.get())
        : place.expiring().persistAsync());
    Consumer<Change> expiring = change -> changes.accept(change.expiring(setExpiry));
    if (exists && !target.equals(present)) {
      expiring.accept(Change.of(at.weight()));
    }
    findContent.accept(new Difference(isExact, expiring, notes));
  }

  private <K> void find(At<K> at, @Nullable Content present, Content wanted) {
    Runnable search = switch (at.kind().family()) {
      case COUNTER -> () -> count(at, present, wanted);
      case FLAG -> () -> flag(at, present, (Content.Flag) wanted);
      case SET -> () -> set(at, elements(present), elements(wanted));
      case REGISTER, DOCUMENT -> () -> register(at, present, (Content.One) wanted);
      case MULTI_VALUE_REGISTER ->
        () -> assignOneOfSeveral(at, elements(present), elements(wanted));
      case MAP -> () -> entries(at, present, wanted, Expiry.NONE, Expiry.NONE);
      case SORTED_SET, LIST, LOG, HYPER_LOG_LOG ->
        throw new IllegalArgumentException("a map cannot hold a " + at.kind().label());
    };
    search.run();
  }

  private void flag(At<?> at, @Nullable Content present, Content.Flag wanted) {
    if (!wanted.equals(present)) {
      changes.accept(
          Change.of(at.weight(), at.operation(place -> place.flag().assignAsync(wanted.on()))));
    }
  }

  private void set(At<?> at, Set<Element> present, Set<Element> wanted) {
    each(wanted, present, element -> at.with(element, place -> place.set().addAsync(element)));
    if (isExact && !at.kind().has(Trait.MONOTONIC)) {
      each(present, wanted, element -> at.with(element, place -> place.removeAsync(element)));
    }
  }

  private void register(At<?> at, @Nullable Content present, Content.One wanted) {
    if (!wanted.equals(present)) {
      wanted.element().ifPresent(element -> assign(at, element));
    }
  }

  private void count(At<?> at, @Nullable Content present, Content wanted) {
    long from = present == null ? 0 : ((Content.Count) present).value();
    long to = ((Content.Count) wanted).value();
    long difference = to - from;
    boolean isBeyond64Bits = ((to ^ from) & (to ^ difference)) < 0;
    if (at.kind().has(Trait.MONOTONIC) && to < from) {
      notes.accept("stays at " + from + ": a " + at.kind().label() + " cannot decrease to " + to
          + ". Use --exact to replace it");
    } else if (from == to) {
      if (present == null && !at.kind().has(Trait.MONOTONIC)) { // creates the counter at 0
        changes.accept(Change.of(2 * at.weight(), at.add(1), at.add(-1)));
      }
    } else if (isBeyond64Bits || difference == Long.MIN_VALUE) {
      // Goes through 0, because the difference overflows.
      changes.accept(Change.of(2 * at.weight(), at.add(-from), at.add(to)));
    } else {
      changes.accept(Change.of(at.weight(), at.add(difference)));
    }
    // A file of an earlier release does not record the setting, so its absence stops nothing.
    if (isSpreading(wanted) && !isSpreading(present)) {
      changes.accept(Change.of(
          at.weight(),
          crdts -> crdts.getBoundedCounter(String.valueOf(at.key())).spreadContinuouslyAsync()));
    }
  }

  private static boolean isSpreading(@Nullable Content content) {
    return content instanceof Content.Count count && count.isSpreading();
  }

  /** Emits a change for each element that is not in {@code others}. */
  private void each(Set<Element> elements, Set<Element> others, Function<Element, Change> change) {
    elements.stream().filter(SetView.lookup(others).negate()).map(change).forEach(changes);
  }

  private void assignOneOfSeveral(At<?> at, Set<Element> there, Set<Element> values) {
    if (values.isEmpty() || there.equals(values)) {
      return;
    }
    if (values.size() > 1) {
      notes.accept("gets only one of its " + values.size()
          + " concurrent values, because each assignment replaces the previous one");
    }
    if (there.size() != 1 || !values.containsAll(there)) {
      assign(at, values.iterator().next());
    }
  }

  private void assign(At<?> at, Element value) {
    changes.accept(at.with(value, place -> place.assignAsync(value)));
  }

  private <K> void entries(
      At<K> at, @Nullable Content present, Content wanted, Expiry onNode, Expiry inFile) {
    Map<Content.Field, Content> there =
        present == null ? Map.of() : ((Content.Entries) present).all();
    Map<Content.Field, Content> all = ((Content.Entries) wanted).all();
    Set<Element> removed = isExact ? removed(there, all) : Set.of();
    removed.forEach(key -> changes.accept(at.with(key, place -> place.removeAsync(key))));
    all.forEach((field, content) -> {
      At<Element> fieldAt = new At<>(
          crdts -> at.around().apply(crdts).getORMap(at.key(), ElementType.ELEMENT),
          field.key(),
          field.kind(),
          at.weight() + Weight.of(field.key()));
      @Nullable Content old = removed.contains(field.key()) ? null : there.get(field);
      withExpiry(
          fieldAt,
          old != null,
          onNode.of(field),
          inFile.of(field),
          inFile.isRecorded(),
          inner -> inner.find(fieldAt, old, content));
    });
  }

  /**
   * Returns the keys to remove so that a map can match a file: those that the file lacks, and those
   * with a value that only a removal can undo.
   */
  private static Set<Element> removed(
      Map<Content.Field, Content> present, Map<Content.Field, Content> wanted) {
    Set<Element> keys = new LinkedHashSet<>();
    present.forEach((field, content) -> {
      Content staying = wanted.get(field);
      if (staying == null || needsDeletion(field.kind(), content, staying)) {
        keys.add(field.key());
      }
    });
    return keys;
  }

  private static Set<Element> elements(@Nullable Content content) {
    return content == null ? Set.of() : ((Content.Elements) content).all();
  }
}
