package io.miso.app.export;

import java.util.AbstractSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Shows a list of distinct items as a set. The list can be on disk: only a lookup copies it into the heap. */
public final class SetView<T> extends AbstractSet<T> {
  private final List<T> items;
  private @Nullable Set<T> index;

  public SetView(List<T> items) {
    this.items = items;
  }

  @Override
  public Iterator<T> iterator() {
    return items.iterator();
  }

  @Override
  public int size() {
    return items.size();
  }

  @Override
  public boolean contains(Object item) {
    if (index == null) {
      index = new HashSet<>(items);
    }
    return index.contains(item);
  }
}
