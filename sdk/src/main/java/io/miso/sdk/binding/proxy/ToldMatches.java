package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MatchChange;
import io.miso.sdk.MatchChange.Kind;
import io.miso.sdk.MisoException;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.watch.Told;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Tracks the result of a live query, and tells its watcher the differences. A document that becomes unreadable leaves the result. */
final class ToldMatches<T> extends Told<MatchChange<T>> {
  private final ElementType<T> type;
  private final Map<String, Element> told = new HashMap<>();

  ToldMatches(Watcher<? super MatchChange<T>> watcher, ElementType<T> type) {
    super(List.of(), watcher);
    this.type = type;
  }

  @Override
  protected void changed(CrdtRef crdt, @Nullable OpResult value) {
    String objectId = crdt.objectId();
    if (value == null) {
      leave(objectId);
      return;
    }
    Element document;
    T decoded;
    try {
      document = value.told().values().get(0);
      decoded = BoundQuery.decode(type, objectId, document);
    } catch (MisoException unreadable) {
      leave(objectId);
      watcher.untold(unreadable);
      return;
    }
    Element before = told.put(objectId, document);
    if (!document.equals(before)) {
      watcher.changed(
          new MatchChange<>(before == null ? Kind.ENTERED : Kind.CHANGED, objectId, decoded));
    }
  }

  private void leave(String objectId) {
    Element last = told.remove(objectId);
    if (last != null) {
      watcher.changed(new MatchChange<>(Kind.LEFT, objectId, type.decode(last)));
    }
  }
}
