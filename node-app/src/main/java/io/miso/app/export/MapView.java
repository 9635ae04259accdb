package io.miso.app.export;

import java.util.AbstractMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Like {@link SetView}, for a list of entries with distinct keys. */
public final class MapView<K, V> extends AbstractMap<K, V> {
  private final List<Entry<K, V>> entries;
  private @Nullable Map<K, V> index;

  public MapView(List<Entry<K, V>> entries) {
    this.entries = entries;
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new SetView<>(entries);
  }

  @Override
  public @Nullable V get(Object key) {
    if (index == null) {
      index = new HashMap<>(this);
    }
    return index.get(key);
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }
}
