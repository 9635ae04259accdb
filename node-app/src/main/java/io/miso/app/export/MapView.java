package io.miso.app.export;

import io.miso.node.engine.types.ComputedList;
import java.util.AbstractMap;
import java.util.List;
import java.util.Set;

/** Like {@link SetView}, for a list of entries with distinct keys. */
public final class MapView<K, V> extends AbstractMap<K, V> {
  private final List<Entry<K, V>> entries;

  public MapView(List<Entry<K, V>> entries) {
    this.entries = entries;
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new SetView<>(entries);
  }

  @Override
  public Set<K> keySet() {
    return new SetView<>(ComputedList.of(entries, Entry::getKey));
  }
}
