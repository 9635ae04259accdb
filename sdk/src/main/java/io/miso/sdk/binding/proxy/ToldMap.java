package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MapChange;
import io.miso.sdk.MapValue;
import io.miso.sdk.MisoException;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.ElementOrder;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.watch.PatchedMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the fields of a map as last delivered to its watcher.
 *
 * @param <V> the value that the watcher receives on each change
 */
abstract class ToldMap<K, V> extends ToldContent<PatchedMap, Map<Op.Field, @Nullable OpResult>, V> {

  final ElementType<K> type;

  ToldMap(Place place, ElementType<K> type, Watcher<? super V> watcher) {
    super(place, PatchedMap.EMPTY, watcher);
    this.type = type;
  }

  @Override
  final PatchedMap read(@Nullable OpResult answer) {
    return answer == null ? PatchedMap.EMPTY : PatchedMap.ofOrdered(answer.entries());
  }

  /** Returns the new value of each changed field, or null for a removed field. */
  @Override
  final Map<Op.Field, @Nullable OpResult> difference(PatchedMap before, PatchedMap after) {
    Map<Op.Field, @Nullable OpResult> changes = new LinkedHashMap<>();
    for (OpResult.Entry gone : before.entries()) {
      if (after.get(gone.field()) == null) {
        changes.put(gone.field(), null);
      }
    }
    for (OpResult.Entry here : after.entries()) {
      if (!here.value().equals(before.get(here.field()))) {
        changes.put(here.field(), here.value());
      }
    }
    return changes;
  }

  @Override
  protected final void differs(Feed.FieldsDiffer difference) {
    if (!path.isEmpty()) { // the changes are to an enclosing map
      super.differs(difference);
    } else if (difference.isBeginning()) {
      become(PatchedMap.EMPTY.with(difference.changes()));
    } else {
      Map<Op.Field, @Nullable OpResult> changes = new LinkedHashMap<>(difference.changes());
      changes
          .entrySet()
          .removeIf(each -> Objects.equals(content().get(each.getKey()), each.getValue()));
      tell(changes, content().with(changes));
    }
  }

  /** Delivers the whole map on each change. */
  static final class Whole<K> extends ToldMap<K, MapValue<K>> {

    /** The decoding error of each current key that has the wrong type. */
    private final Map<Op.Field, MisoException> wrong = new LinkedHashMap<>();

    Whole(Place place, ElementType<K> type, Watcher<? super MapValue<K>> watcher) {
      super(place, type, watcher);
    }

    @Override
    MapValue<K> value(Map<Op.Field, @Nullable OpResult> changes, PatchedMap all) {
      changes.forEach((field, value) -> {
        wrong.remove(field);
        if (value != null) {
          check(field);
        }
      });
      if (!wrong.isEmpty()) {
        throw wrong.values().iterator().next();
      }
      return new ReadMap<>(place, type, all);
    }

    private void check(Op.Field field) {
      try {
        place.one(field.key(), type);
      } catch (MisoException.WrongType e) {
        wrong.put(field, e);
      }
    }
  }

  /** Delivers only the changes. */
  static final class Changes<K> extends ToldMap<K, MapChange<K>> {

    /** All field types seen so far. Usually there is one, so a key needs one lookup. */
    private final Set<CrdtKind> kinds = EnumSet.noneOf(CrdtKind.class);

    Changes(Place place, ElementType<K> type, Watcher<? super MapChange<K>> watcher) {
      super(place, type, watcher);
    }

    @Override
    MapChange<K> value(Map<Op.Field, @Nullable OpResult> changes, PatchedMap all) {
      changes.keySet().forEach(field -> kinds.add(field.kind()));
      List<OpResult.Entry> changed = new ArrayList<>();
      Set<K> removed = new LinkedHashSet<>();
      for (Element key : keys(changes)) {
        List<OpResult.Entry> here = under(key, all);
        changed.addAll(here);
        if (here.isEmpty()) {
          removed.add(place.one(key, type));
        }
      }
      return new MapChange<>(
          new ReadMap<>(place, type, changed), Collections.unmodifiableSet(removed));
    }

    private static Set<Element> keys(Map<Op.Field, @Nullable OpResult> changes) {
      Set<Element> keys = new TreeSet<>(ElementOrder.INSTANCE);
      changes.keySet().forEach(field -> keys.add(field.key()));
      return keys;
    }

    /** Returns all fields under a key, including unchanged ones. */
    private List<OpResult.Entry> under(Element key, PatchedMap all) {
      List<OpResult.Entry> found = new ArrayList<>();
      for (CrdtKind kind : kinds) {
        Op.Field field = new Op.Field(key, kind);
        OpResult value = all.get(field);
        if (value != null) {
          found.add(new OpResult.Entry(field, value));
        }
      }
      return found;
    }
  }
}
