package io.miso.node.codec.record;

import io.miso.crdt.Dot;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** Decoded dots with their payloads. They are distinct, and a type only iterates over them, so they need no hash table. Not thread-safe. */
final class AscendingDots<W> extends AbstractMap<Dot, W> {
  private final List<Entry<Dot, W>> entries = new ArrayList<>(4);

  AscendingDots(Dot first, W write) {
    append(first, write);
  }

  void append(Dot dot, W write) {
    entries.add(Map.entry(dot, write));
  }

  @Override
  public int size() {
    return entries.size();
  }

  @Override
  public void forEach(BiConsumer<? super Dot, ? super W> action) {
    for (int i = 0; i < entries.size(); i++) {
      action.accept(entries.get(i).getKey(), entries.get(i).getValue());
    }
  }

  @Override
  public Set<Entry<Dot, W>> entrySet() {
    return Collections.unmodifiableSet(new LinkedHashSet<>(entries));
  }
}
