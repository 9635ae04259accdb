package io.miso.crdt;

import io.miso.crdt.CausalCrdt.Causal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A map from keys to replicated values, maps among them (observed-remove map of Almeida, Shoker, Baquero 2018, on causal CRDTs).
 *
 * <p>A key is in the map while a reader can tell a value under it from one that was never written: an emptied set and a flag that is off take their
 * key with them. A counter keeps it once it has counted, at 0 as well. Removing a key resets what this copy has seen under it; concurrent updates
 * survive, and find their value as if it had just been created. That holds for counters too, exactly. A key may have values of several types; each is
 * a {@link Field}.
 *
 * <p>All that is in the map shares one causal context. Memory and encoded size grow with what is live, with the replicas that ever wrote, and,
 * for counters alone, with the keys ever removed: a counter keeps a pair of numbers per replica.
 */
public final class ORMap extends CausalCrdt<ORMap, Fields> {

  /**
   * Maps may be nested so deep: a map without a map in it counts 1. Readers of protobuf refuse what is nested deeper than 100 messages; a level of maps
   * takes 3 and one of values 2, so no more than 10 would leave room for the deepest value.
   */
  public static final int MAX_DEPTH = 8;

  private static final ORMap EMPTY = new ORMap(new Causal<>(Fields.empty(), CausalContext.empty()));

  private ORMap(Causal<Fields> causal) {
    super(causal);
  }

  public static ORMap empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state or delta from {@link #entries()} and {@link #context()}. Of the values, contexts are not looked at.
   *
   * @throws IllegalArgumentException if a value is empty or of another type than its field, if a live dot is not in the context or in two values, or if
   *     maps are nested deeper than {@link #MAX_DEPTH}
   */
  public static ORMap of(Map<Field, ? extends Crdt<?>> entries, CausalContext context) {
    return of(entries, Map.of(), context);
  }

  /**
   * As above, with what {@link #apart} tells.
   *
   * @throws IllegalArgumentException as above, and if something that has an end is in a map in the map
   */
  public static ORMap of(
      Map<Field, ? extends Crdt<?>> entries,
      Map<Field, ? extends Crdt<?>> apart,
      CausalContext context) {
    Map<Field, Store<?>> stores = new HashMap<>();
    entries.forEach((field, value) -> stores.put(field, storeOf(field, value)));
    apart.forEach((field, value) -> {
      if (value.type() != field.type()
          || value.isEmpty()
          || ((CausalCrdt<?, ?>) value).store().hasEnds()) {
        throw new IllegalArgumentException(
            "invalid value for the expiring field " + field + ": " + value);
      }
      stores.merge(
          field,
          Apart.of(field.type().emptyStore(), (CausalCrdt<?, ?>) value, Long.MIN_VALUE),
          (common, own) -> ((Apart) own).withCommon(common));
    });
    Fields fields = Fields.of(stores);
    if (fields.height() > MAX_DEPTH) {
      throw new IllegalArgumentException("maps are nested deeper than " + MAX_DEPTH);
    }
    return EMPTY.with(Causal.of(fields, context));
  }

  private static Store<?> storeOf(Field field, Crdt<?> value) {
    Store<?> store = ((CausalCrdt<?, ?>) value).store();
    if (value.type() != field.type() || store.breadth() == 0 || store.hasEnds()) {
      throw new IllegalArgumentException("invalid value for the field " + field + ": " + value);
    }
    return store;
  }

  /**
   * All that is held, in the order of fields; also counters of which only the pairs are left. Not what is {@link #apart}.
   */
  public Map<Field, Crdt<?>> entries() {
    Map<Field, Crdt<?>> entries = new TreeMap<>();
    store().forEach((field, store) -> {
      Store<?> common = Apart.common(store);
      if (common.breadth() > 0) {
        entries.put(field, valueOf(field.type().empty(), common));
      }
    });
    return entries;
  }

  /** What has an end of its own or had one, with what is over, in the order of fields: each a state of its own, with its own context and {@link Crdt#expiries}. */
  public Map<Field, Crdt<?>> apart() {
    Map<Field, Crdt<?>> apart = new TreeMap<>();
    if (store().hasEnds()) {
      store().forEach((field, store) -> {
        CausalCrdt<?, ?> own = Apart.own(store);
        if (own != null) {
          apart.put(field, own);
        }
      });
    }
    return apart;
  }

  /** How many fields hold anything, be it only what counters keep of what was removed: what the map grows with. In constant time. */
  public int fieldCount() {
    return store().count();
  }

  /** Whether a field holds anything, be it only what a counter keeps of what was removed. */
  public boolean holds(Field field) {
    return store().find(field) != null;
  }

  /** The fields with a value to read, in order. */
  public List<Field> fields() {
    return heldFields().stream().filter(this::shows).toList();
  }

  /** As {@link #fields()}, with those of which only what counters keep of what was removed is left. Costs little where it was asked for before. */
  public List<Field> heldFields() {
    return store().ordered();
  }

  /** Tells each field in which something was written or removed since another state, some of them twice. Costs little more than that. */
  public void forEachChanged(ORMap before, Consumer<Field> action) {
    store().forEachChanged(before.store(), action);
  }

  /** Whether there is a value to read in the field. */
  public boolean shows(Field field) {
    return store().shows(field);
  }

  /** The keys with a value to read, in canonical order, each once. */
  public List<Value> keys() {
    return fields().stream().map(Field::key).distinct().toList();
  }

  /** How many fields have a value to read; at no cost. */
  public int size() {
    return store().shownCount();
  }

  /** Whether there is a value of any type to read under the key. */
  public boolean contains(Value key) {
    return fieldsOf(key).stream().anyMatch(this::shows);
  }

  /**
   * The value under a key.
   *
   * @param empty the empty value of the type to look for, such as {@code ORSet.empty()}
   * @throws IllegalArgumentException if the key is null, or a map cannot hold the type
   */
  @SuppressWarnings("unchecked") // a type number has one class
  public <S extends Crdt<S>> S get(Value key, S empty) {
    return (S) get(new Field(key, empty.type()));
  }

  /** The value in a field, which knows all dots that the map has heard of; not live where there is none. */
  public Crdt<?> get(Field field) {
    Store<?> store = store().get(field);
    return store instanceof Apart apart && apart.ended().isApart()
        ? apart.ended().value()
        : common(field);
  }

  /** What is in a field and does not stand apart. */
  Crdt<?> common(Field field) {
    return valueOf(field.type().empty(), Apart.common(store().get(field)));
  }

  /** When what is in a field is over; {@link Expiries#NEVER} where some of it stays as long as the map, or there is nothing. */
  public long endMs(Field field) {
    return get(field).endMs();
  }

  /**
   * A change of a field by a replica, which keeps to the end of the field where that has one.
   *
   * @param timeMs the time now, which the fields are {@link #asOf}
   * @param hasEnd whether the field has an end after it, be it that it has none now
   */
  public FieldChange change(Field field, ReplicaId replica, long timeMs, boolean hasEnd) {
    return new FieldChange(this, field, replica, timeMs, hasEnd);
  }

  @SuppressWarnings("unchecked") // a field holds the store of its type
  private <S extends CausalCrdt<S, T>, T extends Store<T>> Crdt<?> valueOf(
      Crdt<?> empty, Store<?> store) {
    return ((S) empty).with(new Causal<>((T) store, context()));
  }

  /**
   * Changes the value under a key.
   *
   * @param empty the empty value of its type, such as {@code ORSet.empty()}
   * @param change is given the value and returns one of its mutations
   * @throws IllegalArgumentException if the key is null, a map cannot hold the type, or a map would be nested deeper than {@link #MAX_DEPTH}
   */
  public <S extends Crdt<S>> Mutation<ORMap> update(
      Value key, S empty, Function<S, Mutation<S>> change) {
    return update(key, empty, MAX_DEPTH, change);
  }

  /**
   * Changes the value under a key of a map that is to stay flatter than {@link #MAX_DEPTH}. The depth binds this update alone: joins take what
   * others wrote.
   *
   * @param depth how deep maps may be nested after it, this one included; from 1 to {@link #MAX_DEPTH}
   * @throws IllegalArgumentException as {@link #update(Value, Crdt, Function)}, for this depth, and if the depth is out of its range
   */
  @SuppressWarnings("unchecked") // a type number has one class
  public <S extends Crdt<S>> Mutation<ORMap> update(
      Value key, S empty, int depth, Function<S, Mutation<S>> change) {
    if (depth < 1 || depth > MAX_DEPTH) {
      throw new IllegalArgumentException(
          "map depth must be from 1 to " + MAX_DEPTH + ", not " + depth);
    }
    Field field = new Field(key, empty.type());
    return changed(field, change.apply((S) common(field)).delta(), depth);
  }

  /** The mutation by the delta of what is in a field, and stands not apart. */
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

  /** Removes all that this copy has seen under the key. Writes no dot of its own, so any copy may call it. */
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
   * The delta by which what a replica wrote in fields, while somebody else set their first end, is over with the rest; empty where there is nothing such.
   *
   * @param before this map before it joined the others
   * @param others what was joined
   */
  public ORMap gathered(ORMap before, ORMap others, ReplicaId replica, long timeMs) {
    ORMap[] gathered = {EMPTY};
    others.apart().forEach((field, theirs) -> {
      if (store().get(field) instanceof Apart apart
          && wrote(Apart.common(apart), replica)
          && before.knowsNotAll(theirs.expiries())) {
        gathered[0] =
            gathered[0].join(change(field, replica, timeMs, true).gathered().delta());
      }
    });
    return gathered[0];
  }

  private static boolean wrote(Store<?> store, ReplicaId replica) {
    Set<ReplicaId> writers = new HashSet<>(store.dots().replicas());
    store.addCounted(writers);
    return writers.contains(replica);
  }

  /**
   * Whether some of the ends of a field are set by who began to write there without this map having heard of it. Who wrote beside an end that he knew of began anew, and is not over with that: also
   * where the end was cleared since.
   */
  private boolean knowsNotAll(Expiries theirs) {
    return theirs.all().stream()
        .anyMatch(each -> context().replicas().stream()
            .noneMatch(replica -> replica.writesAs(each.id())
                && context().contains(new Dot(replica, each.id().birth()))));
  }

  /**
   * Whether others brought something back that a replica wrote in a field under this end and that was cleared here. Some of that may be missing, so that the replica must not go on after it.
   *
   * @param before this map before it joined the others
   */
  public boolean bringsBack(ORMap before, ORMap others, ReplicaId replica) {
    for (Map.Entry<Field, Crdt<?>> theirs : others.apart().entrySet()) {
      CausalCrdt<?, ?> known = Apart.own(before.store().get(theirs.getKey()));
      CausalCrdt<?, ?> own = Apart.own(store().get(theirs.getKey()));
      for (ReplicaId writer : theirs.getValue().replicas()) {
        if (replica.writesAs(writer)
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
  ORMap with(Causal<Fields> changed) {
    return new ORMap(changed);
  }
}
