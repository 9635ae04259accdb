package io.miso.testing.query;

import io.miso.sdk.MatchChange;
import io.miso.sdk.MisoException;
import io.miso.sdk.Watcher;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The result of a live query, as its notifications describe it. */
final class LiveResult<T> implements Watcher<MatchChange<T>> {
  final Map<String, T> documents = new ConcurrentHashMap<>();

  /** The notifications that contradict earlier ones, and the failures. */
  final List<Object> faults = new CopyOnWriteArrayList<>();

  @Override
  public void changed(MatchChange<T> change) {
    T before = change.kind() == MatchChange.Kind.LEFT
        ? documents.remove(change.objectId())
        : documents.put(change.objectId(), change.value());
    boolean follows = switch (change.kind()) {
      case ENTERED -> before == null;
      case CHANGED -> before != null && !before.equals(change.value());
      case LEFT -> change.value().equals(before);
    };
    if (!follows) {
      faults.add(change);
    }
  }

  @Override
  public void ended(MisoException why) {
    faults.add(why);
  }
}
