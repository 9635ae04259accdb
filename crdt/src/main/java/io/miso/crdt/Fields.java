package io.miso.crdt;

import io.miso.crdt.Store.Changes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from fields to stores, with a route from each nested live dot to its field (the
 * dot map of Almeida, Shoker, Baquero 2018). All nested dots share one context, so removing a key
 * means removing its dots.
 *
 * <p>A dot's contribution to the digest is rehashed with each enclosing field. The same write in
 * another field, or under the same keys in another order, therefore has a different digest.
 */
final class Fields extends Store<Fields> {

  private static final Fields EMPTY =
      new Fields(FieldTable.EMPTY, Dots.empty(), 0, 0, 0, false, Set.of(), FieldSchedule.NONE);

  private final FieldTable table;
  private final Dots<Route> routes;
  private final long weight;
  private final int live; // the number of fields with content
  private final int shown; // the number of visible fields: the map's keys, per type
  private final boolean counting; // whether any field has counters; even removed ones stay
  private final Set<ReplicaId> counterReplicas; // replicas with an entry in any field's counter
  private final FieldSchedule schedule;

  private Fields(
      FieldTable table,
      Dots<Route> routes,
      long weight,
      int live,
      int shown,
      boolean counting,
      Set<ReplicaId> counterReplicas,
      FieldSchedule schedule) {
    this.table = table;
    this.routes = routes;
    this.weight = weight;
    this.live = live;
    this.shown = shown;
    this.counting = counting;
    this.counterReplicas = counterReplicas;
    this.schedule = schedule;
  }

  static Fields empty() {
    return EMPTY;
  }

  /**
   * Builds a store from fields. All routes are built at once, because adding each separately would
   * copy the list of replicas every time.
   *
   * @throws IllegalArgumentException if a dot is in two fields
   */
  static Fields of(Map<Field, Store<?>> stores) {
    Fields fields = EMPTY;
    List<Route> routes = new ArrayList<>();
    for (Map.Entry<Field, Store<?>> entry : stores.entrySet()) {
      Field field = entry.getKey();
      Store<?> store = entry.getValue();
      fields = fields.with(field, fields.get(field), store, Changes.IGNORED, Changes.IGNORED);
      long hash = field.hash();
      store.dots().forEach(inner -> routes.add(Route.of(inner, field, hash)));
    }
    routes.sort(Comparator.comparing(Route::dot));
    for (int i = 1; i < routes.size(); i++) {
      if (routes.get(i).dot().equals(routes.get(i - 1).dot())) {
        throw new IllegalArgumentException("a dot is in two fields of a map");
      }
    }
    return new Fields(
        fields.table,
        Dots.ofAscending(routes),
        fields.weight,
        fields.live,
        fields.shown,
        fields.counting,
        fields.counterReplicas,
        fields.schedule);
  }

  static Fields of(Field field, Store<?> store) {
    return EMPTY.with(field, store);
  }

  @Nullable
  Store<?> find(Field field) {
    return table.find(field);
  }

  /** Returns the number of non-empty fields. */
  int count() {
    return table.count();
  }

  /** Returns a field's store, or the empty store of its type if the field is absent. */
  Store<?> get(Field field) {
    Store<?> found = find(field);
    return found == null ? field.type().emptyStore() : found;
  }

  /**
   * Visits all non-empty fields in an unspecified order, including those with only removed counts.
   */
  void forEach(BiConsumer<Field, Store<?>> action) {
    table.forEach(action);
  }

  /** Returns the non-empty fields in order; see {@link Ordering}. */
  List<Field> ordered() {
    return table.ordered();
  }

  KeyIndex keyIndex() {
    return table;
  }

  /** See {@link ORMap#forEachChanged}. */
  void forEachChanged(Fields before, Consumer<Field> action) {
    table.forEachChanged(before.table, action);
  }

  /** Returns true if the field is visible to readers. */
  boolean shows(Field field) {
    return shows(field, get(field));
  }

  private static boolean shows(Field field, Store<?> store) {
    return field
        .type()
        .shows(store instanceof ExpiringField expiring ? expiring.visible().store() : store);
  }

  /** Returns all fields with their stores, in order. */
  Map<Field, Store<?>> toMap() {
    Map<Field, Store<?>> all = new TreeMap<>();
    forEach(all::put);
    return all;
  }

  /** Returns this store with a new field. */
  Fields with(Field field, Store<?> store) {
    Changes all = new Changes();
    store.dots().forEach(all::add);
    return with(field, get(field), store, all, Changes.IGNORED);
  }

  /**
   * Replaces a field's store, given the dots that this adds and removes in {@code inner}. Reports
   * the resulting changes of this store's dots to {@code outer}.
   */
  private Fields with(Field field, Store<?> before, Store<?> next, Changes inner, Changes outer) {
    Store<?> after = ExpiringField.normalize(next);
    long hash = field.hash();
    Dots<Route> routed = routes;
    for (Dot dot : inner.removed()) {
      routed = routed.minus(dot);
      outer.remove(dot);
    }
    for (Dots.Entry entry : inner.added()) {
      Route route = Route.of(entry, field, hash);
      routed = routed.plus(route);
      outer.add(route);
    }
    long heavier = (after.breadth() == 0 ? 0 : after.weight() + field.weight())
        - (before.breadth() == 0 ? 0 : before.weight() + field.weight());
    return new Fields(
        table.with(field, after),
        routed,
        weight + heavier,
        live + one(after.isLive()) - one(before.isLive()),
        shown + one(shows(field, after)) - one(shows(field, before)),
        counting || after.hasCounters(),
        counterReplicasWith(after),
        schedule.with(field, before, after));
  }

  private Set<ReplicaId> counterReplicasWith(Store<?> store) {
    if (!store.hasCounters()) {
      return counterReplicas;
    }
    if (counterReplicas.containsAll(store.countingReplicas())) {
      return counterReplicas;
    }
    Set<ReplicaId> replicas = new HashSet<>(store.countingReplicas());
    replicas.addAll(counterReplicas);
    return Set.copyOf(replicas);
  }

  private static int one(boolean counts) {
    return counts ? 1 : 0;
  }

  @Override
  Fields join(CausalContext mine, Fields theirs, CausalContext theirContext, Changes changes) {
    FieldDots touched = dotsWithin(theirContext);
    theirs.forEach((field, store) -> touched.addAll(field, store.dots().toList()));
    Fields[] joined = {this};
    touched.forEach((field, part) ->
        joined[0] = joined[0].joinField(field, mine, theirs.get(field), part, changes));
    return joined[0];
  }

  @SuppressWarnings({"unchecked", "ReferenceEquality"
  }) // one field has one type; the same store means no change
  private <T extends Store<T>> Fields joinField(
      Field field, CausalContext mine, Store<?> theirs, CausalContext theirContext, Changes outer) {
    Store<?> before = get(field);
    Changes inner = new Changes();
    Store<?> after = before instanceof ExpiringField || theirs instanceof ExpiringField
        ? ExpiringField.normalize(ExpiringField.of(field.type(), before)
            .join(
                mine,
                ExpiringField.of(field.type(), theirs),
                theirContext,
                inner,
                schedule.timeMs()))
        : ((T) before).join(mine, (T) theirs, theirContext, inner);
    return after == before ? this : with(field, before, after, inner, outer);
  }

  /** Returns the live dots that are in the part. */
  private FieldDots dotsWithin(CausalContext part) {
    FieldDots found = new FieldDots(part);
    for (DotRange range : part.ranges()) {
      routes.within(range).forEachRemaining(route -> found.add(route.field(), route.dot()));
    }
    return found;
  }

  @Override
  Fields deleted() {
    Fields left = EMPTY;
    for (Field field : counters().fields()) {
      left = left.with(field, get(field).deleted());
    }
    return left;
  }

  @Override
  boolean hasCounters() {
    return counting;
  }

  @Override
  Fields countersBeyond(Summary peer) {
    return counters().beyond(peer);
  }

  @Override
  List<Fields> counterParts(long partWeight) {
    return counters().parts(partWeight);
  }

  @Override
  void summarizeCounters(int perRange, Summary.Counters summary) {
    table.cut(perRange, (first, last, count, sum) -> {
      if (sum != 0) {
        summary.fields().add(new Summary.FieldRange(first, last, sum));
      }
    });
  }

  /** Returns a view of the dotless data. */
  private FieldCounters counters() {
    return new FieldCounters(this);
  }

  /** Returns the digest of the counters in the fields with hashes from first to last, inclusive. */
  long countersDigest(long first, long last) {
    return table.sum(first, last);
  }

  @Override
  long weightOf(Dots.Entry entry) {
    Route route = routes.get(entry.dot());
    return route == null ? 0 : route.field().weight() + get(route.field()).weightOf(entry);
  }

  /** Returns the nesting depth of maps, including this one. */
  int height() {
    int[] highest = {0};
    forEach((field, store) -> {
      CausalCrdt<?, ?> own = ExpiringField.ownPart(store);
      highest[0] = Math.max(highest[0], heightOf(ExpiringField.sharedPart(store)));
      highest[0] = Math.max(highest[0], own == null ? 0 : heightOf(own.store()));
    });
    return highest[0] + 1;
  }

  private static int heightOf(Store<?> store) {
    return store instanceof Fields inner ? inner.height() : 0;
  }

  @Override
  Fields at(long timeMs) {
    if (schedule.isValidAt(timeMs)) {
      return this;
    }
    List<Field> stale =
        timeMs > schedule.timeMs() ? schedule.expiries().until(timeMs) : expiringFields();
    Fields now = new Fields(
        table, routes, weight, live, shown, counting, counterReplicas, schedule.at(timeMs));
    for (Field field : stale) {
      Store<?> store = get(field);
      now = now.with(field, store, store.at(timeMs), Changes.IGNORED, Changes.IGNORED);
    }
    return now;
  }

  private List<Field> expiringFields() {
    List<Field> expiring = new ArrayList<>();
    forEach((field, store) -> {
      if (store instanceof ExpiringField) {
        expiring.add(field);
      }
    });
    return expiring;
  }

  @Override
  Fields purged(Purge.Scope scope) {
    Fields left = this;
    for (Field field : schedule.dueFor(scope)) {
      ExpiringField store = (ExpiringField) get(field);
      Changes changes = new Changes();
      ExpiringField rest = store.purged(scope, changes);
      left = rest.equals(store) ? left : left.with(field, store, rest, changes, Changes.IGNORED);
    }
    return left;
  }

  @Override
  long nextMs() {
    return schedule.expiries().first();
  }

  @Override
  long purgeDueMs() {
    return schedule.purges().first();
  }

  @Override
  long syncedPurgeDueMs() {
    return schedule.syncedPurges().first();
  }

  @Override
  boolean hasExpiringFields() {
    return schedule.fields() > 0;
  }

  @Override
  boolean hasEmptiedFields() {
    return schedule.emptied() > 0;
  }

  @Override
  void addFieldWriters(Collection<ReplicaId> candidates, Set<ReplicaId> writers) {
    List<ReplicaId> sought = new ArrayList<>(candidates);
    sought.removeAll(writers);
    forEach((field, store) -> {
      if (store instanceof ExpiringField expiring && !sought.isEmpty()) {
        Set<ReplicaId> ids = expiring.combined().writers();
        writers.addAll(sought.stream()
            .filter(each -> ids.stream().anyMatch(each::ownsFieldId))
            .toList());
        sought.removeAll(writers);
      }
    });
  }

  @Override
  Fields stamped(ReplicaId writer, long timeMs) {
    Map<Field, Store<?>> stamped = new HashMap<>();
    forEach((field, store) -> stamped.put(field, store.stamped(writer, timeMs)));
    return of(stamped);
  }

  @Override
  WriteTimes lastWrites() {
    WriteTimes[] last = {WriteTimes.NONE};
    forEach((field, store) -> last[0] = last[0].join(store.lastWrites()));
    return last[0];
  }

  @Override
  Fields within(CausalContext part) {
    Fields[] found = {EMPTY};
    dotsWithin(part)
        .forEach((field, own) -> found[0] = found[0].with(field, get(field).within(own)));
    return found[0];
  }

  @Override
  Fields without(Set<ReplicaId> replicas, CausalContext rest) {
    Map<Field, Store<?>> left = new HashMap<>();
    forEach((field, store) -> {
      Store<?> part = store.without(replicas, rest);
      if (part.breadth() > 0) {
        left.put(field, part);
      }
    });
    return of(left).at(schedule.timeMs());
  }

  @Override
  List<ReplicaId> countingReplicas() {
    return List.copyOf(counterReplicas);
  }

  @Override
  void addCounted(Set<ReplicaId> replicas) {
    for (Field field : counters().fields()) {
      get(field).addCounted(replicas);
    }
  }

  @Override
  boolean exceeds(Fields other, ReplicaId replica) {
    for (Field field : counters().fields()) {
      if (exceeds(field, other, replica)) {
        return true;
      }
    }
    return false;
  }

  private boolean exceeds(Field field, Fields other, ReplicaId replica) {
    Store<?> ours = get(field);
    Store<?> theirs = other.get(field);
    return (ours instanceof ExpiringField expiring && theirs instanceof ExpiringField second)
        ? expiring.exceeds(second, replica)
        : Store.fieldExceeds(
            ExpiringField.sharedPart(ours), ExpiringField.sharedPart(theirs), replica);
  }

  @Override
  long digestOf(ReplicaId replica) {
    long sum = 0;
    for (Field field : counters().fields()) {
      long counted = get(field).digestOf(replica);
      sum += counted == 0 ? 0 : Hash.of(field.hash(), counted);
    }
    return sum;
  }

  /** Returns the number of fields with unexpired content. */
  int liveCount() {
    return live;
  }

  /** Returns the number of fields that are visible to readers. */
  int shownCount() {
    return shown;
  }

  @Override
  boolean isLive() {
    return live > 0;
  }

  @Override
  DotMap<?> dots() {
    return routes;
  }

  @Override
  long countersDigest() {
    return table.sum();
  }

  @Override
  long weight() {
    return weight;
  }

  @Override
  int breadth() {
    return routes.size() + table.count();
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Fields that
            && table.count() == that.table.count()
            && digest() == that.digest() // a cheap test that finds nearly all differences
            && toMap().equals(that.toMap()));
  }

  @Override
  public int hashCode() {
    return Long.hashCode(digest());
  }

  @Override
  public String toString() {
    return toMap().toString();
  }
}
