package io.miso.sdk.binding.watch;

import io.miso.sdk.binding.ElementOrder;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from fields to values. Like {@link PatchedSet}, it shares unchanged content with
 * earlier and later versions.
 */
public final class PatchedMap {

  public static final PatchedMap EMPTY = ofOrdered(List.of());

  private static final int MOST_DIFFERENT = 1_000;

  /** The patch may grow by one entry per this many fields of the base. */
  private static final int PART_DIFFERENT = 16;

  private static final Comparator<Op.Field> ORDER =
      Comparator.comparing(Op.Field::key, ElementOrder.INSTANCE).thenComparing(Op.Field::kind);

  /** Sorted by field. */
  private final Map<Op.Field, OpResult> base;

  /** The differences from the base. A null value marks a removed field. */
  private final Map<Op.Field, @Nullable OpResult> patch;

  private PatchedMap(Map<Op.Field, OpResult> base, Map<Op.Field, @Nullable OpResult> patch) {
    this.base = base;
    this.patch = patch;
  }

  /** Creates a map from entries that are already in the nodes' sort order. */
  public static PatchedMap ofOrdered(List<OpResult.Entry> entries) {
    Map<Op.Field, OpResult> base = new LinkedHashMap<>();
    entries.forEach(entry -> base.put(entry.field(), entry.value()));
    return new PatchedMap(base, Map.of());
  }

  /** Returns a map with the changes applied. A null value removes the field. */
  public PatchedMap with(Map<Op.Field, @Nullable OpResult> changes) {
    // Keeps insertion order, which is usually sorted already and makes the later sort cheap.
    Map<Op.Field, @Nullable OpResult> different = new LinkedHashMap<>(patch);
    different.putAll(changes);
    PatchedMap changed = new PatchedMap(base, different);
    return different.size() > MOST_DIFFERENT + base.size() / PART_DIFFERENT
        ? ofOrdered(changed.entries())
        : changed;
  }

  public @Nullable OpResult get(Op.Field field) {
    return patch.containsKey(field) ? patch.get(field) : base.get(field);
  }

  /** Returns all fields that have a value, in order. */
  public List<OpResult.Entry> entries() {
    List<OpResult.Entry> added = new ArrayList<>();
    patch.forEach((field, value) -> {
      if (value != null) {
        added.add(new OpResult.Entry(field, value));
      }
    });
    added.sort(Comparator.comparing(OpResult.Entry::field, ORDER));
    List<OpResult.Entry> all = new ArrayList<>(base.size() + added.size());
    int next = 0;
    for (Map.Entry<Op.Field, OpResult> here : base.entrySet()) {
      if (!patch.containsKey(here.getKey())) {
        while (next < added.size() && ORDER.compare(added.get(next).field(), here.getKey()) < 0) {
          all.add(added.get(next++));
        }
        all.add(new OpResult.Entry(here.getKey(), here.getValue()));
      }
    }
    all.addAll(added.subList(next, added.size()));
    return all;
  }

  @Override
  public String toString() {
    return entries().toString();
  }
}
