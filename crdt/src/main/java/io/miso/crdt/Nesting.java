package io.miso.crdt;

import java.util.Collection;

/** Computes the depth and weight of the contents of arrays and objects. */
final class Nesting {

  private Nesting() {}

  /**
   * Returns the depth of a value that contains these values.
   *
   * @throws IllegalArgumentException if it exceeds {@link Value#MAX_DEPTH}
   */
  static int around(Collection<Value> inner) {
    int depth = 1;
    for (Value value : inner) {
      depth = Math.max(depth, value.depth() + 1);
    }
    if (depth > Value.MAX_DEPTH) {
      throw new IllegalArgumentException(
          "arrays and objects nested deeper than " + Value.MAX_DEPTH);
    }
    return depth;
  }

  static long weight(Collection<Value> inner) {
    long weight = 0;
    for (Value value : inner) {
      weight += value.weight();
    }
    return weight;
  }
}
