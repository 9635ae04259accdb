package io.miso.app.export;

import io.miso.sdk.Element;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Shows a list of distinct items as a set. The list can be on disk, and {@code contains} reads it, so use {@link #lookup} for many queries. */
public final class SetView<T> extends AbstractSet<T> {
  private final List<T> items;

  public SetView(List<T> items) {
    this.items = items;
  }

  /** Returns a fast test for the elements of any set. For a view, the heap holds only their digests. */
  public static Predicate<Element> lookup(Set<Element> set) {
    if (!(set instanceof SetView)) {
      return set::contains;
    }
    SeenNames elements = new SeenNames();
    set.forEach(elements::add);
    return elements::contains;
  }

  @Override
  public Iterator<T> iterator() {
    return items.iterator();
  }

  @Override
  public int size() {
    return items.size();
  }
}
