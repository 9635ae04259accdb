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
 * An immutable set that shares unchanged content with earlier and later versions, so that a watcher
 * can receive a large set on every change. It consists of a base set and a patch. Once the patch is
 * large, the next version gets a new base.
 */
public final class PatchedSet<E> extends AbstractSet<E> {

  private static final int MOST_DIFFERENT = 1_000;

  /** The patch may grow by one entry per this many elements of the base. */
  private static final int PART_DIFFERENT = 16;

  private final Set<E> base;

  /** The differences from the base: true for an added element, false for a removed one. */
  private final Map<E, Boolean> patch;

  private final int size;

  private PatchedSet(Set<E> base, Map<E, Boolean> patch, int size) {
    this.base = base;
    this.patch = patch;
    this.size = size;
  }

  /** Creates a set in the order of the elements, ignoring duplicates. */
  public static <E> PatchedSet<E> of(Collection<E> elements) {
    Set<E> base = new LinkedHashSet<>(elements);
    return new PatchedSet<>(base, new LinkedHashMap<>(), base.size());
  }

  /** Returns a set with the elements mapped to true added, and those mapped to false removed. */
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
