package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Collects the writes that a replica has in place of those that its {@link Removals} take from a received state. Without them, an overwritten value would
 * look deleted. Not thread-safe.
 */
final class Replacements {
  /** Small values may have large replacements. Those beyond this weight arrive only with their own deltas. */
  static final long MAX_WEIGHT = 1 << 20;

  /** The types whose {@link Writes} replace only those of the same value. */
  private static final Set<CrdtType> SETS = Set.of(CrdtType.GSET, CrdtType.OR_SET, CrdtType.RW_SET);

  private final CausalCrdt<?, ?> replica;
  private final List<Dot> found = new ArrayList<>();
  private final Map<Field, Store<?>> ownParts = new HashMap<>();
  private long weightLeft;

  private Replacements(CausalCrdt<?, ?> replica, long maxWeight) {
    this.replica = replica;
    this.weightLeft = maxWeight;
  }

  /** Returns the replacements as a delta. */
  static Crdt<?> of(CausalCrdt<?, ?> replica, CausalCrdt<?, ?> received) {
    if (replica instanceof Document) {
      // A member may have gone with any value around it.
      return replica;
    }
    Replacements replacements = new Replacements(replica, Math.max(MAX_WEIGHT, received.weight()));
    replacements.collect(
        replica.type(), replica.store(), received.store(), replica.context()::contains);
    return replacements.delta();
  }

  private void collect(CrdtType type, Store<?> ours, Store<?> theirs, Predicate<Dot> isSeen) {
    if (ours instanceof Fields own && theirs instanceof Fields other) {
      other.forEach((field, store) -> collectField(field, own.get(field), store, isSeen));
    } else if (ours instanceof LiveStore<?, ?> own && theirs instanceof LiveStore<?, ?> other) {
      boolean isOneValue = ours instanceof Writes && !SETS.contains(type);
      Set<Value> keys = new HashSet<>();
      for (Live<?> their : other.dots()) {
        if (weightLeft <= 0 || !isReplaced(their, own, isSeen)) {
          continue;
        }
        if (isOneValue) {
          own.dots().forEach(this::add);
          return;
        }
        if (keys.add(their.write().term())) {
          own.indexed().lives(their.write().term()).forEach(this::add);
        }
      }
    }
  }

  private static boolean isReplaced(Live<?> their, LiveStore<?, ?> ours, Predicate<Dot> isSeen) {
    return (isSeen.test(their.dot()) && ours.dots().get(their.dot()) == null)
        || (ours instanceof Cells cells && !Removals.resetsOf(cells, their).isEmpty());
  }

  private void add(Live<?> live) {
    found.add(live.dot());
    weightLeft -= live.weight();
  }

  /** A write with a TTL is in the field's own part, and may replace one of either part. */
  private void collectField(Field field, Store<?> ours, Store<?> theirs, Predicate<Dot> isSeen) {
    Store<?> received =
        theirs instanceof ExpiringField expiring ? expiring.combined().store() : theirs;
    if (!(ours instanceof ExpiringField expiring)) {
      collect(field.type(), ours, received, isSeen);
      return;
    }
    CausalCrdt<?, ?> own = requireNonNull(ExpiringField.ownPart(expiring));
    int first = found.size();
    collect(
        field.type(), expiring.combined().store(), received, isSeen.or(own.context()::contains));
    List<Dot> ofField = found.subList(first, found.size());
    CausalContext ofOwnPart =
        CausalContext.of(ofField.stream().filter(own.context()::contains).toList());
    ofField.removeIf(ofOwnPart::contains);
    if (!ofOwnPart.isEmpty()) {
      ownParts.put(field, new ExpiringField(own.emptyStore(), StateParts.ofDots(own, ofOwnPart)));
      found.addAll(StateParts.creationsOf(replica, ofOwnPart.replicas()));
    }
  }

  private Crdt<?> delta() {
    Crdt<?> writes = StateParts.ofDots(replica, CausalContext.of(found));
    return ownParts.isEmpty()
        ? writes
        : Crdt.join(writes, ORMap.empty().create(Fields.of(ownParts), CausalContext.empty()));
  }
}
