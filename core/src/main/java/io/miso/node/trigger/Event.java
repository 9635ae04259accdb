package io.miso.node.trigger;

import io.miso.crdt.LogProgress;

/** A change of a key, as a receiver gets it. */
sealed interface Event {
  Key key();

  /** Returns the id, which is the same on every node and at every attempt. */
  String id();

  /** An entry of a log. */
  record Added(Key key, String id, LogProgress.Item item) implements Event {}

  /** The latest state of any other type. */
  record Changed(Key key, String id, KeyState state) implements Event {}
}
