package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;

import java.util.EnumMap;
import java.util.Map;

/** The state of one replica on this node. {@link #after} is the only transition table. */
public enum LifeCycle {
  /** Never written here, or dropped. It is in memory only to remember a fetch or a session's results. */
  ABSENT,
  /** Has content and no actor. Its object applies operations and debounces its changes. */
  PASSIVATED,
  /** In continuous use, or waiting for rights. It is a child actor of its object, with its own debounce timer. */
  ACTIVE,
  /** Is only on disk. It may be a tombstone. */
  EVICTED,
  /** Deleted or expired, and retained until no peer can bring the content back. It has no actor. */
  TOMBSTONE;

  /** What happens to a replica. */
  enum Event {
    /** A state with content is published. */
    FILL,
    /** A state without content is published. */
    EMPTY,
    ACTIVATE,
    /** The actor stops. {@link #EMPTY} follows if the replica has no content. */
    PASSIVATE,
    EVICT,
    /** {@link #EMPTY} follows if the replica has no content. */
    LOAD,
    DROP
  }

  private static final Map<LifeCycle, Map<Event, LifeCycle>> TRANSITIONS = new EnumMap<>(Map.of(
      ABSENT, row(Map.of(Event.FILL, PASSIVATED, Event.EMPTY, TOMBSTONE)),
      PASSIVATED,
          row(Map.of(
              Event.FILL, PASSIVATED,
              Event.EMPTY, TOMBSTONE,
              Event.ACTIVATE, ACTIVE,
              Event.EVICT, EVICTED,
              Event.DROP, ABSENT)),
      ACTIVE, row(Map.of(Event.FILL, ACTIVE, Event.EMPTY, ACTIVE, Event.PASSIVATE, PASSIVATED)),
      EVICTED, row(Map.of(Event.LOAD, PASSIVATED)),
      TOMBSTONE,
          row(Map.of(
              Event.FILL,
              PASSIVATED,
              Event.EMPTY,
              TOMBSTONE,
              Event.EVICT,
              EVICTED,
              Event.DROP,
              ABSENT))));

  private static Map<Event, LifeCycle> row(Map<Event, LifeCycle> transitions) {
    return new EnumMap<>(transitions);
  }

  /** @throws IllegalStateException if the event cannot happen in this state, which is a bug */
  LifeCycle after(Event event) {
    LifeCycle next = requireNonNull(TRANSITIONS.get(this)).get(event);
    if (next == null) {
      throw new IllegalStateException("a replica in state " + this + " cannot " + event);
    }
    return next;
  }
}
