package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.SetChange;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.watch.PatchedSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the elements of a set as last delivered to its watcher.
 *
 * @param <V> the value that the watcher receives on each change
 */
abstract class ToldSet<E, V> extends ToldContent<PatchedSet<Element>, Map<Element, Boolean>, V> {

  private static final PatchedSet<Element> NOTHING = PatchedSet.of(List.of());

  final ElementType<E> type;

  ToldSet(Place place, ElementType<E> type, Watcher<? super V> watcher) {
    super(place, NOTHING, watcher);
    this.type = type;
  }

  @Override
  final PatchedSet<Element> read(@Nullable OpResult answer) {
    return answer == null ? NOTHING : PatchedSet.of(answer.values());
  }

  /** Returns the added elements mapped to true, and the removed ones mapped to false. */
  @Override
  final Map<Element, Boolean> difference(PatchedSet<Element> before, PatchedSet<Element> after) {
    Map<Element, Boolean> changes = new LinkedHashMap<>();
    before.stream()
        .filter(element -> !after.contains(element))
        .forEach(gone -> changes.put(gone, false));
    after.stream()
        .filter(element -> !before.contains(element))
        .forEach(here -> changes.put(here, true));
    return changes;
  }

  @Override
  protected final void differs(Feed.Differs difference) {
    if (difference.isBeginning()) {
      become(NOTHING.with(difference.changes()));
    } else {
      PatchedSet<Element> before = content();
      Map<Element, Boolean> changes = new LinkedHashMap<>(difference.changes());
      changes.entrySet().removeIf(each -> before.contains(each.getKey()) == each.getValue());
      tell(changes, before.with(changes));
    }
  }

  /** Delivers the whole set on each change. */
  static final class Whole<E> extends ToldSet<E, Set<E>> {

    /** A set of up to this size is rebuilt on every change, which preserves its order. */
    private static final int FEW = 1_000;

    /** The last delivered set; null if an element could not be decoded. */
    private @Nullable PatchedSet<E> last;

    private int elementsBefore;

    Whole(Place place, ElementType<E> type, Watcher<? super Set<E>> watcher) {
      super(place, type, watcher);
    }

    /**
     * Patches the last set if possible. If two elements decode to equal Java values, the changes do
     * not determine the result, so the set is rebuilt.
     */
    @Override
    Set<E> value(Map<Element, Boolean> changes, PatchedSet<Element> all) {
      PatchedSet<E> before = last;
      boolean isShort = all.size() <= FEW || changes.size() > all.size() / 2;
      boolean isEachOne = before != null && before.size() == elementsBefore;
      elementsBefore = all.size();
      last = null;
      PatchedSet<E> value =
          before == null || isShort || !isEachOne ? null : before.with(changes(changes));
      if (value == null || value.size() != all.size()) {
        value = PatchedSet.of(place.all(all, type));
      }
      last = value;
      return value;
    }

    private Map<E, Boolean> changes(Map<Element, Boolean> changes) {
      Map<E, Boolean> decoded = new HashMap<>();
      changes.forEach((element, isIn) -> decoded.put(place.one(element, type), isIn));
      return decoded;
    }
  }

  /** Delivers only the changes. */
  static final class Changes<E> extends ToldSet<E, SetChange<E>> {

    Changes(Place place, ElementType<E> type, Watcher<? super SetChange<E>> watcher) {
      super(place, type, watcher);
    }

    @Override
    SetChange<E> value(Map<Element, Boolean> changes, PatchedSet<Element> all) {
      return new SetChange<>(of(changes, true), of(changes, false));
    }

    private Set<E> of(Map<Element, Boolean> changes, boolean isIn) {
      Set<E> elements = new LinkedHashSet<>();
      changes.forEach((element, now) -> {
        if (now == isIn) {
          elements.add(place.one(element, type));
        }
      });
      return Collections.unmodifiableSet(elements);
    }
  }
}
