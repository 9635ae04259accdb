package io.miso.node.engine.table;

import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The listeners that follow all changes of a function. Thread-safe. */
public final class ChangeListeners {
  /** The origin of a change. */
  public enum Cause {
    /** A write on this node, or the expiry of the whole value. */
    LOCAL,
    PEER,
    /** An expiry that leaves the replica's {@linkplain CrdtHandle#number number} as it is. */
    UNNUMBERED
  }

  /** Event loops call the methods in the middle of other work, so they must be quick, and must not use the engine. */
  public interface Listener {
    /** Announces a change before it is published, and so before it gets its number. */
    void changing(CrdtHandle replica, CrdtKey key, Cause cause);

    /** Reports that a replica has left this node. */
    default void dropped(CrdtKey key) {}

    /** Returns true if a tombstone with this number must stay. */
    default boolean needs(CrdtKey key, long number) {
      return false;
    }
  }

  /** It is replaced, and never changed. */
  private volatile Map<String, List<Listener>> byFunction = Map.of();

  private volatile boolean hasAny;

  public synchronized void add(String function, Listener listener) {
    set(function, Stream.concat(of(function).stream(), Stream.of(listener)).toList());
  }

  public synchronized void remove(String function, Listener listener) {
    set(function, of(function).stream().filter(each -> !each.equals(listener)).toList());
  }

  private void set(String function, List<Listener> listeners) {
    Map<String, List<Listener>> next = new HashMap<>(byFunction);
    next.compute(function, (same, before) -> listeners.isEmpty() ? null : listeners);
    byFunction = next;
    hasAny = !next.isEmpty();
  }

  private List<Listener> of(String function) {
    return byFunction.getOrDefault(function, List.of());
  }

  public boolean hasAny() {
    return hasAny;
  }

  /** Announces a replica's next version, unless that only purges a tombstone or has the same content. */
  public void publishing(
      CrdtHandle replica, CrdtKey key, Published before, Published next, long nowMs) {
    if (next.joinedVersion() != before.joinedVersion()) {
      announce(replica, key, Cause.PEER);
    } else if (next.isLive() ? next.version() != before.version() : before.isLive()) {
      announce(replica, key, Cause.LOCAL);
    } else if (next.isLive()
        && (!before.isLive() || (before.nextMs() <= nowMs && next.nextMs() > nowMs))) {
      announce(replica, key, Cause.UNNUMBERED);
    }
  }

  public void announce(CrdtHandle replica, CrdtKey key, Cause cause) {
    List<Listener> listeners = of(key.object().function());
    for (int i = 0; i < listeners.size(); i++) {
      listeners.get(i).changing(replica, key, cause);
    }
  }

  public void dropped(CrdtKey key) {
    if (hasAny) {
      of(key.object().function()).forEach(listener -> listener.dropped(key));
    }
  }

  /** Returns true if a listener still needs a tombstone. */
  public boolean need(CrdtKey key, long number) {
    return hasAny
        && of(key.object().function()).stream().anyMatch(listener -> listener.needs(key, number));
  }
}
