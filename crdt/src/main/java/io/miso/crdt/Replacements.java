package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the writes that a replica has in place of some that it has removed from a received state. Without them, the {@link Removals} would make an
 * overwritten value look deleted.
 *
 * @param removed live dots of the received state
 */
record Replacements(Set<Dot> removed) {

  /** The types whose {@link Writes} replace only those of the same value. */
  private static final Set<CrdtType> SETS = Set.of(CrdtType.GSET, CrdtType.OR_SET, CrdtType.RW_SET);

  /** Returns the replacements as a delta. */
  <S extends CausalCrdt<S, T>, T extends Store<T>> S in(CausalCrdt<S, T> ours, Store<?> theirs) {
    return removed.isEmpty()
        ? ours.emptyState()
        : ours.deltaWith(find(ours.type(), ours.store(), theirs));
  }

  private Store<?> find(CrdtType type, Store<?> ours, Store<?> theirs) {
    if (ours instanceof ExpiringField field) {
      // A write with a TTL replaces a shared write by one of the own part.
      return new ExpiringField(
          find(type, ExpiringField.sharedPart(field), theirs),
          in(requireNonNull(ExpiringField.ownPart(field)), theirs));
    }
    if (ours instanceof Fields own && theirs instanceof Fields other) {
      return inFields(own, other);
    }
    if (ours instanceof Writes<?> && !SETS.contains(type)) {
      return hasRemoved(theirs) ? ours : ours.deleted();
    }
    if (ours instanceof LiveStore<?, ?> own && theirs instanceof LiveStore<?, ?> other) {
      return atRemovedKeys(own, other);
    }
    return type.emptyStore();
  }

  private boolean hasRemoved(Store<?> theirs) {
    return theirs.dots().toList().stream().anyMatch(removed::contains);
  }

  private Fields inFields(Fields ours, Fields theirs) {
    Map<Field, Store<?>> parts = new HashMap<>();
    theirs.forEach((field, store) -> {
      if (hasRemoved(store)) {
        Store<?> part = find(field.type(), ours.get(field), ExpiringField.sharedPart(store));
        if (part.breadth() > 0) {
          parts.put(field, part);
        }
      }
    });
    return Fields.of(parts);
  }

  private <W extends Write<W>> Store<?> atRemovedKeys(
      LiveStore<?, W> ours, LiveStore<?, ?> theirs) {
    Set<Value> keys = new HashSet<>();
    List<Live<W>> found = new ArrayList<>();
    for (Live<?> their : theirs.dots()) {
      if (removed.contains(their.dot()) && keys.add(their.write().term())) {
        found.addAll(ours.indexed().lives(their.write().term()));
      }
    }
    return ours.holding(found);
  }
}
