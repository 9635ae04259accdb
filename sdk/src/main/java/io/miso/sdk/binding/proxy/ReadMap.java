package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Forms;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.watch.PatchedMap;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A snapshot of a map's content. It is also a {@link Map} of plain values, so that JSON libraries can write it. */
final class ReadMap<K> extends AbstractMap<K, Object> implements CrdtKind.Fields<K> {

  private final Place place;
  private final ElementType<K> keyType;
  private final PatchedMap content;

  /** Computed lazily, because few watchers of a large map need its keys on every change. */
  private volatile @Nullable Set<K> keys;

  private volatile @Nullable Map<K, Object> plain;

  /** Wraps content whose keys are already known to have the key type. */
  ReadMap(Place place, ElementType<K> keyType, PatchedMap content) {
    this.place = place;
    this.keyType = keyType;
    this.content = content;
  }

  /**
   * Wraps the result of a read.
   *
   * @throws MisoException.WrongType if a key has another type
   */
  ReadMap(Place place, ElementType<K> keyType, List<OpResult.Entry> entries) {
    this(place, keyType, PatchedMap.ofOrdered(entries));
    keys = readKeys();
  }

  @Override
  public Set<K> keys() {
    Set<K> known = keys;
    if (known == null) {
      known = readKeys();
      keys = known;
    }
    return known;
  }

  private Set<K> readKeys() {
    Set<K> found = new LinkedHashSet<>();
    content.entries().forEach(entry -> found.add(place.one(entry.field().key(), keyType)));
    return Collections.unmodifiableSet(found);
  }

  @Override
  public Map<K, Set<String>> types() {
    Map<K, Set<String>> types = new LinkedHashMap<>();
    for (OpResult.Entry entry : content.entries()) {
      types
          .computeIfAbsent(place.one(entry.field().key(), keyType), key -> new TreeSet<>())
          .add(entry.field().kind().name());
    }
    types.replaceAll((key, names) -> Collections.unmodifiableSet(names));
    return Collections.unmodifiableMap(types);
  }

  @Override
  public Set<Map.Entry<K, Object>> entrySet() {
    Map<K, Object> known = plain;
    if (known == null) {
      known = PlainContent.of(content.entries(), key -> place.one(key, keyType));
      plain = known;
    }
    return known.entrySet();
  }

  @Override
  public String toString() {
    return content.toString();
  }

  @Override
  public Object decode(K key, CrdtKind kind, ElementType<?> elements) {
    Forms forms = EvolvingType.formsOf(keyType, key);
    Element name = forms
        .guesses()
        .filter(form -> content.get(new Op.Field(form, kind)) != null)
        .filter(forms::isConfirmed)
        .findFirst()
        .orElse(forms.current());
    return new BoundChange(place.field(name, kind), content.get(new Op.Field(name, kind)))
        .decode(kind, elements);
  }
}
