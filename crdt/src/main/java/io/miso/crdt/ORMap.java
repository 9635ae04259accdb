package io.miso.crdt;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A map from keys to CRDTs, including nested maps (the observed-remove map of Almeida, Shoker,
 * Baquero 2018, on causal CRDTs).
 *
 * <p>A key is present while a read can distinguish a value under it from one that was never
 * written. Emptying a set or disabling a flag therefore removes its key. A counter that was written
 * keeps its key, even at 0. Removing a key resets the writes that this replica has observed under
 * it. Concurrent updates survive as if they had created the value, and this is exact for counters
 * too. A key can have values of several types; each is a {@link Field}.
 *
 * <p>All values share one causal context. Memory and encoded size grow with the live content and
 * with the number of replicas that ever wrote. They also grow with removed counter keys, because a
 * counter leaves a tombstone of two numbers per replica.
 */
public final class ORMap extends CausalCrdt<ORMap, Fields> {

  /**
   * The maximum nesting depth of maps; a map without nested maps has depth 1. Protobuf parsers
   * reject messages nested deeper than 100. A map level takes 3 and a value level takes 2, so more
   * than 10 map levels would leave no room for the deepest value.
   */
  public static final int MAX_DEPTH = 8;

  private static final ORMap EMPTY =
      new ORMap(Fields.empty(), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private ORMap(Fields store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static ORMap empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state or delta from {@link #entries()} and {@link #context()}. The values' own
   * contexts are ignored.
   *
   * @throws IllegalArgumentException if a value is empty or does not match its field's type, a live
   *     dot is not in the context or occurs in two values, or maps are nested deeper than
   *     {@link #MAX_DEPTH}
   */
  public static ORMap of(Map<Field, ? extends Crdt<?>> entries, CausalContext context) {
    return of(entries, Map.of(), context);
  }

  /**
   * Like {@link #of(Map, CausalContext)}, with the expiring fields from {@link #expiringFields}.
   *
   * @throws IllegalArgumentException in the same cases, and if a field of a nested map has its own
   *     expiry time
   */
  public static ORMap of(
      Map<Field, ? extends Crdt<?>> entries,
      Map<Field, ? extends Crdt<?>> expiring,
      CausalContext context) {
    Map<Field, Store<?>> stores = new HashMap<>();
    entries.forEach((field, value) -> stores.put(field, storeOf(field, value)));
    expiring.forEach((field, value) -> {
      if (value.type() != field.type()
          || value.isEmpty()
          || ((CausalCrdt<?, ?>) value).store().hasExpiringFields()) {
        throw new IllegalArgumentException(
            "an expiring " + field.type().label() + " field has an invalid value");
      }
      Store<?> shared = stores.getOrDefault(field, field.type().emptyStore());
      stores.put(field, new ExpiringField(shared, (CausalCrdt<?, ?>) value));
    });
    Fields fields = Fields.of(stores);
    if (fields.height() > MAX_DEPTH) {
      throw new IllegalArgumentException("maps are nested deeper than " + MAX_DEPTH);
    }
    return EMPTY.validated(fields, context);
  }

  private static Store<?> storeOf(Field field, Crdt<?> value) {
    Store<?> store = ((CausalCrdt<?, ?>) value).store();
    if (value.type() != field.type() || store.breadth() == 0 || store.hasExpiringFields()) {
      throw new IllegalArgumentException(
          "a " + field.type().label() + " field has an invalid value");
    }
    return store;
  }

  /**
   * Returns all entries in field order, including counter tombstones but excluding {@link #expiringFields}.
   */
  public Map<Field, Crdt<?>> entries() {
    Map<Field, Crdt<?>> entries = new TreeMap<>();
    store().forEach((field, store) -> {
      Store<?> shared = ExpiringField.sharedPart(store);
      if (shared.breadth() > 0) {
        entries.put(field, valueOf(field.type().empty(), shared));
      }
    });
    return entries;
  }

  /**
   * Returns the own parts of the fields that have or had a deadline, including expired content, in
   * field order. Each is a separate state with its own context and {@link Crdt#deadlines}.
   */
  public Map<Field, Crdt<?>> expiringFields() {
    Map<Field, Crdt<?>> expiring = new TreeMap<>();
    if (store().hasExpiringFields()) {
      store().forEach((field, store) -> {
        CausalCrdt<?, ?> own = ExpiringField.ownPart(store);
        if (own != null) {
          expiring.put(field, own);
        }
      });
    }
    return expiring;
  }

  /** Returns the number of fields with unexpired content, in constant time. */
  public int liveFieldCount() {
    return store().liveCount();
  }

  /** Returns the number of stored fields, including counter tombstones, in constant time. */
  public int fieldCount() {
    return store().count();
  }

  /** Returns true if the field has content or a counter tombstone. */
  public boolean holds(Field field) {
    return store().find(field) != null;
  }

  /** Returns the fields that have a readable value, in order. */
  public List<Field> fields() {
    return heldFields().stream().filter(this::shows).toList();
  }

  /** Like {@link #fields()}, but includes counter tombstones. Repeated calls are cheap. */
  public List<Field> heldFields() {
    return store().ordered();
  }

  /** Returns the index of {@link #heldFields()}. */
  public KeyIndex keyIndex() {
    return store().keyIndex();
  }

  /**
   * Calls the action for each field that was written or removed since {@code before}, possibly
   * twice. The cost is about proportional to the number of such fields.
   */
  public void forEachChanged(ORMap before, Consumer<Field> action) {
    store().forEachChanged(before.store(), action);
  }

  /** Returns true if the field has a readable value. */
  public boolean shows(Field field) {
    return store().shows(field);
  }

  /** Returns the distinct keys that have a readable value, in canonical order. */
  public List<Value> keys() {
    return fields().stream().map(Field::key).distinct().toList();
  }

  /** Returns the number of fields that have a readable value, in constant time. */
  public int size() {
    return store().shownCount();
  }

  /** Returns true if the key has a readable value of any type. */
  public boolean contains(Value key) {
    return fieldsOf(key).stream().anyMatch(this::shows);
  }

  /**
   * Returns the value under a key.
   *
   * @param empty the empty value of the requested type, such as {@code ORSet.empty()}
   * @throws IllegalArgumentException if the key is null, or a map cannot hold the type
   */
  @SuppressWarnings("unchecked") // a type number has one class
  public <S extends Crdt<S>> S get(Value key, S empty) {
    return (S) get(new Field(key, empty.type()));
  }

  /**
   * Returns the field's value, which is not live if the field is absent. It has the map's causal
   * context unless the field has or had a deadline.
   */
  public Crdt<?> get(Field field) {
    Store<?> store = store().get(field);
    return store instanceof ExpiringField expiring ? expiring.visible() : sharedValue(field);
  }

  /** Returns the part of a field's value that belongs to the map's causal context. */
  Crdt<?> sharedValue(Field field) {
    return valueOf(field.type().empty(), ExpiringField.sharedPart(store().get(field)));
  }

  /**
   * Returns the field's expiry time. Returns {@link Deadlines#NEVER} if some of its content lasts as
   * long as the map, or it does not exist.
   */
  public long endMs(Field field) {
    return get(field).endMs();
  }

  /**
   * Starts a change to a field that respects the field's expiry time, if it has one.
   *
   * @param timeMs the current time; the map must be {@link #asOf} this time
   * @param hasEnd true if the field will have an expiry time after the change, even if it has none
   *     now
   */
  public FieldChange change(Field field, ReplicaId replica, long timeMs, boolean hasEnd) {
    return change(field, replica, TimedChange.Context.at(timeMs), hasEnd);
  }

  /** Like {@link #change(Field, ReplicaId, long, boolean)}, in the given context. */
  public FieldChange change(
      Field field, ReplicaId replica, TimedChange.Context context, boolean setsDeadline) {
    return new FieldChange(this, field, replica, context, setsDeadline);
  }

  @SuppressWarnings("unchecked") // a field holds the store of its type
  private <S extends CausalCrdt<S, T>, T extends Store<T>> Crdt<?> valueOf(
      Crdt<?> empty, Store<?> store) {
    return ((S) empty).create((T) store, context());
  }

  /**
   * Updates the value under a key.
   *
   * @param empty the empty value of its type, such as {@code ORSet.empty()}
   * @param change receives the value and returns a mutation of it
   * @throws IllegalArgumentException if the key is null, a map cannot hold the type, or maps would
   *     be nested deeper than {@link #MAX_DEPTH}
   */
  public <S extends Crdt<S>> Mutation<ORMap> update(
      Value key, S empty, Function<S, Mutation<S>> change) {
    return update(key, empty, MAX_DEPTH, change);
  }

  /**
   * Updates the value under a key, with a lower nesting limit than {@link #MAX_DEPTH}. The limit
   * applies only to this update; a join accepts deeper maps from other replicas.
   *
   * @param depth the maximum nesting depth after the update, including this map; from 1 to
   *     {@link #MAX_DEPTH}
   * @throws IllegalArgumentException as for {@link #update(Value, Crdt, Function)} with this depth,
   *     and if the depth is out of range
   */
  @SuppressWarnings("unchecked") // a type number has one class
  public <S extends Crdt<S>> Mutation<ORMap> update(
      Value key, S empty, int depth, Function<S, Mutation<S>> change) {
    if (depth < 1 || depth > MAX_DEPTH) {
      throw new IllegalArgumentException(
          "map depth must be from 1 to " + MAX_DEPTH + ", not " + depth);
    }
    Field field = new Field(key, empty.type());
    return changed(field, change.apply((S) sharedValue(field)).delta(), depth);
  }

  /** Returns the mutation by a delta of a field's shared value. */
  Mutation<ORMap> changed(Field field, Crdt<?> delta, int depth) {
    Store<?> changed = ((CausalCrdt<?, ?>) delta).store();
    requireFlatter(changed, depth);
    CausalContext ours =
        delta.context().minus(context()).join(within(store().get(field), delta.context()));
    return mutation(changed.breadth() == 0 ? Fields.empty() : Fields.of(field, changed), ours);
  }

  static void requireFlatter(Store<?> changed, int depth) {
    if (changed instanceof Fields inner && inner.height() >= depth) {
      throw new IllegalArgumentException("maps are nested deeper than " + depth);
    }
  }

  /** The live dots of a store within a context: a value speaks of its own dots alone, whatever the map has heard of. */
  private static CausalContext within(Store<?> store, CausalContext part) {
    List<Dot> dots = new ArrayList<>();
    for (DotRange range : part.ranges()) {
      for (Iterator<? extends Dots.Entry> live = store.dots().within(range); live.hasNext(); ) {
        dots.add(live.next().dot());
      }
    }
    return CausalContext.of(dots);
  }

  /** Removes all observed writes under the key. Writes no dot, so it needs no replica id. */
  public Mutation<ORMap> remove(Value key) {
    Map<Field, Store<?>> left = new HashMap<>();
    List<Dot> dots = new ArrayList<>();
    for (Field field : fieldsOf(key)) {
      Store<?> store = store().get(field);
      dots.addAll(store.dots().toList());
      if (store.hasCounters()) {
        left.put(field, store.deleted());
      }
    }
    return mutation(Fields.of(left), CausalContext.of(dots));
  }

  private List<Field> fieldsOf(Value key) {
    return CrdtType.mapValues().stream().map(type -> new Field(key, type)).toList();
  }

  /**
   * The former name of {@link #expiringFields}.
   *
   * @deprecated use {@link #expiringFields}
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public Map<Field, Crdt<?>> apart() {
    return expiringFields();
  }

  /**
   * Returns an empty delta.
   *
   * @deprecated writes that are concurrent with a field's first deadline now expire without a
   *     further delta
   */
  @Deprecated
  public ORMap gathered(ORMap before, ORMap others, ReplicaId replica, long timeMs) {
    return EMPTY;
  }

  /**
   * Returns true if the joined state restored writes of the replica to an expiring field that had
   * been purged here. The restored writes may be incomplete, so the replica must not continue their
   * sequence.
   *
   * @param before this map before the join
   */
  public boolean bringsBack(ORMap before, ORMap others, ReplicaId replica) {
    for (Map.Entry<Field, Crdt<?>> theirs : others.expiringFields().entrySet()) {
      CausalCrdt<?, ?> known = ExpiringField.ownPart(before.store().get(theirs.getKey()));
      CausalCrdt<?, ?> own = ExpiringField.ownPart(store().get(theirs.getKey()));
      for (ReplicaId writer : theirs.getValue().replicas()) {
        if (replica.createdFieldId(writer)
            && (known == null || !known.replicas().contains(writer))
            && own != null
            && own.replicas().contains(writer)) {
          return true;
        }
      }
    }
    return false;
  }

  @Override
  boolean shows(Fields store) {
    return store.shownCount() > 0;
  }

  @Override
  public CrdtType type() {
    return CrdtType.OR_MAP;
  }

  @Override
  ORMap self() {
    return this;
  }

  @Override
  ORMap create(Fields store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new ORMap(store, context, deadlines, times);
  }
}
