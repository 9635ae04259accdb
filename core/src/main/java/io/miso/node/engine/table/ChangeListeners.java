package io.miso.node.engine.table;

import io.miso.crdt.AppendLog;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.Transition;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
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

    /** Reports an announced change once it is published, or the removal of an evicted replica. */
    default void changed(CrdtKey key) {}

    /** Announces the purge of expired entries from a log that this listener {@link #needs}. */
    default void purging(CrdtKey key, AppendLog before, AppendLog after) {}

    /** Reports that a replica has left this node. */
    default void dropped(CrdtKey key) {}

    /** Returns true if the listener has yet to handle a change with this number. A tombstone then stays. */
    default boolean needs(CrdtKey key, long number) {
      return false;
    }
  }

  /** It is replaced, and never changed. */
  private volatile Map<String, List<Listener>> byFunction = new HashMap<>();

  private volatile Consumer<String> firstIndex = function -> {};

  /** Sets the action for a function that gets the set of its index definitions. It must only send a message. */
  public void onFirstIndex(Consumer<String> action) {
    firstIndex = action;
  }

  void created(ObjectKey object) {
    if (object.isIndexes()) {
      firstIndex.accept(object.function());
    }
  }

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
  }

  private List<Listener> of(String function) {
    return byFunction.getOrDefault(function, List.of());
  }

  public boolean hasAny() {
    return !byFunction.isEmpty();
  }

  /** Announces a replica's next version, unless that only purges a tombstone or has the same content. Returns true if {@link #changed} must follow. */
  public boolean publishing(
      CrdtHandle replica, CrdtKey key, Published before, Published next, long nowMs) {
    Transition transition = Transition.between(before, next, nowMs);
    switch (transition) {
      case JOINED -> announce(replica, key, Cause.PEER);
      case WRITTEN, EXPIRED -> announce(replica, key, Cause.LOCAL);
      case PARTLY_EXPIRED, REAPPEARED -> announce(replica, key, Cause.UNNUMBERED);
      case NONE -> {}
    }
    return transition != Transition.NONE;
  }

  public void changed(CrdtKey key) {
    List<Listener> listeners = of(key.object().function());
    for (int i = 0; i < listeners.size(); i++) {
      listeners.get(i).changed(key);
    }
  }

  public void announce(CrdtHandle replica, CrdtKey key, Cause cause) {
    List<Listener> listeners = of(key.object().function());
    for (int i = 0; i < listeners.size(); i++) {
      listeners.get(i).changing(replica, key, cause);
    }
  }

  /** Announces a purge. The state before it may include a change that the replica has not published yet. */
  public void purging(CrdtHandle replica, CrdtKey key, AppendLog before, AppendLog after) {
    if (!need(key, Long.MAX_VALUE)) {
      return;
    }
    boolean isNumbered = replica.durable().transientState().context().containsAll(before.context());
    long number = isNumbered ? replica.number() : Long.MAX_VALUE;
    for (Listener listener : of(key.object().function())) {
      if (listener.needs(key, number)) {
        listener.purging(key, before, after);
      }
    }
  }

  public void dropped(CrdtKey key) {
    if (hasAny()) {
      of(key.object().function()).forEach(listener -> listener.dropped(key));
    }
  }

  /** Returns true if a listener still needs a tombstone. */
  public boolean need(CrdtKey key, long number) {
    return hasAny()
        && of(key.object().function()).stream().anyMatch(listener -> listener.needs(key, number));
  }
}
