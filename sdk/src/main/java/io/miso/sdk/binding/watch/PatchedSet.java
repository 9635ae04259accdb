package io.miso.sdk.binding.watch;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An unmodifiable set that shares with those before and after it what they have in common: what is told of a large set at each change. It is a set that
 * never changes, and what is different; once that is much, the next one is made anew.
 */
public final class PatchedSet<E> extends AbstractSet<E> {

  private static final int MOST_DIFFERENT = 1_000;

  /** Of the elements. */
  private static final int PART_DIFFERENT = 16;

  private final Set<E> base;

  /** Those that are in this and not in the base, or the other way round, and whether they are in this. */
  private final Map<E, Boolean> patch;

  private final int size;

  private PatchedSet(Set<E> base, Map<E, Boolean> patch, int size) {
    this.base = base;
    this.patch = patch;
    this.size = size;
  }

  /** Of different elements or not, in their order. */
  public static <E> PatchedSet<E> of(Collection<E> elements) {
    Set<E> base = new LinkedHashSet<>(elements);
    return new PatchedSet<>(base, new LinkedHashMap<>(), base.size());
  }

  /** With some elements and without others, as is said of each. */
  public PatchedSet<E> with(Map<E, Boolean> changes) {
    Map<E, Boolean> different = new LinkedHashMap<>(patch);
    int count = size;
    for (Map.Entry<E, Boolean> change : changes.entrySet()) {
      E element = change.getKey();
      boolean isIn = change.getValue();
      if (isIn != contains(element)) {
        count += isIn ? 1 : -1;
        if (isIn == base.contains(element)) {
          different.remove(element);
        } else {
          different.put(element, isIn);
        }
      }
    }
    PatchedSet<E> changed = new PatchedSet<>(base, different, count);
    return different.size() > MOST_DIFFERENT + base.size() / PART_DIFFERENT ? of(changed) : changed;
  }

  @Override
  public boolean contains(@Nullable Object element) {
    Boolean isIn = patch.get(element);
    return isIn == null ? base.contains(element) : isIn;
  }

  @Override
  public Iterator<E> iterator() {
    return stream().iterator();
  }

  @Override
  public Stream<E> stream() {
    return Stream.concat(
        base.stream().filter(element -> !patch.containsKey(element)),
        patch.entrySet().stream().filter(Map.Entry::getValue).map(Map.Entry::getKey));
  }

  @Override
  public int size() {
    return size;
  }
}
