package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the stored elements that differ from the encoding of the values that were decoded from them. An entry lasts while such a value is reachable, or while it is among the most recent ones.
 */
final class SeenForms {

  static final int MAX_RECENT = 1_000;
  static final int MAX_FORMS_PER_VALUE = 64;

  /** The entries are weak too, because each refers to its key. */
  private final Map<Element, WeakReference<Seen>> entries = new WeakHashMap<>();

  private final Set<Seen> recent = new LinkedHashSet<>();
  private final Map<Holder, Element> sources = new HashMap<>();
  private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

  private static final class Seen {
    final Element encoding;
    final Set<Element> forms = new LinkedHashSet<>(2);

    Seen(Element encoding) {
      this.encoding = encoding;
    }
  }

  /** Keeps an entry alive for one value. Equality prevents a new holder for each read of a constant. */
  private static final class Holder extends WeakReference<Object> {
    private final Seen entry;
    private final int hash;

    Holder(Object value, Seen entry, ReferenceQueue<Object> collected) {
      super(value, collected);
      this.entry = entry;
      this.hash = System.identityHashCode(value);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Holder holder && holder.entry == entry && holder.refersTo(get());
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  synchronized void add(Object value, Element encoding, Element stored) {
    Seen entry = find(encoding);
    if (entry == null) {
      entry = new Seen(encoding);
      entries.remove(encoding); // put would keep the old key, which the new entry does not hold
      entries.put(entry.encoding, new WeakReference<>(entry));
    }
    addLast(entry.forms, stored, MAX_FORMS_PER_VALUE);
    addLast(recent, entry, MAX_RECENT);
    sources.put(new Holder(value, entry, collected), stored);
  }

  /** Returns the element that this very object was decoded from, unless the object has changed. */
  synchronized Optional<Element> sourceOf(Object value, Element encoding) {
    return Optional.ofNullable(find(encoding))
        .map(entry -> sources.get(new Holder(value, entry, collected)));
  }

  synchronized List<Element> of(Element encoding) {
    Seen entry = find(encoding);
    return entry == null ? List.of() : List.copyOf(entry.forms);
  }

  private @Nullable Seen find(Element encoding) {
    for (Reference<?> dead = collected.poll(); dead != null; dead = collected.poll()) {
      sources.remove(dead);
    }
    WeakReference<Seen> entry = entries.get(encoding);
    return entry == null ? null : entry.get();
  }

  private static <T> void addLast(Set<T> items, T item, int max) {
    items.remove(item);
    items.add(item);
    if (items.size() > max) {
      items.remove(items.iterator().next());
    }
  }
}
