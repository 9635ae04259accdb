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

/** The fields of a map with what is in them; never changes. It shares with those before and after it what they have in common, as a {@link PatchedSet} does. */
public final class PatchedMap {

  public static final PatchedMap EMPTY = ofOrdered(List.of());

  private static final int MOST_DIFFERENT = 1_000;

  /** Of the fields. */
  private static final int PART_DIFFERENT = 16;

  private static final Comparator<Op.Field> ORDER =
      Comparator.comparing(Op.Field::key, ElementOrder.INSTANCE).thenComparing(Op.Field::kind);

  /** In order. */
  private final Map<Op.Field, OpResult> base;

  /** What is different from the base; null where nothing is in the field. */
  private final Map<Op.Field, @Nullable OpResult> patch;

  private PatchedMap(Map<Op.Field, OpResult> base, Map<Op.Field, @Nullable OpResult> patch) {
    this.base = base;
    this.patch = patch;
  }

  /** Of fields that are in the order in which nodes have them. */
  public static PatchedMap ofOrdered(List<OpResult.Entry> entries) {
    Map<Op.Field, OpResult> base = new LinkedHashMap<>();
    entries.forEach(entry -> base.put(entry.field(), entry.value()));
    return new PatchedMap(base, Map.of());
  }

  /** With other values in some fields; null where there is none any more. */
  public PatchedMap with(Map<Op.Field, @Nullable OpResult> changes) {
    // In this order, which mostly is theirs: so little is left to sort.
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

  /** All fields with something in them, in order. */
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
