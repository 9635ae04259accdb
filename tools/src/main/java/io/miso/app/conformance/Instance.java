package io.miso.app.conformance;

import java.util.List;
import java.util.Locale;

/** A participant of a scenario: an instance of a function on a node. */
enum Instance {
  LEFT("conformance"),
  RIGHT("conformance"),
  /** A second instance at the node of {@link #LEFT}. */
  BESIDE("conformance"),
  /** An instance of another function at the node of {@link #LEFT}. */
  STRANGER("another-function"),
  /** An instance of a separate function, on a node in storage mode {@code sync}. */
  KEEPER("kept-function");

  /** The instances that run the same function on different nodes. */
  static final List<Instance> PAIR = List.of(LEFT, RIGHT);

  private final String function;

  Instance(String function) {
    this.function = function;
  }

  String function() {
    return function;
  }

  /** The name in scenarios, which for the pair is the name of the node as well. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the instance whose node this one uses. */
  Instance host() {
    return this == RIGHT || this == KEEPER ? this : LEFT;
  }
}
