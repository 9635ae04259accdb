package io.miso.crdt;

/**
 * Maps a live dot to its field in a map.
 *
 * @param sum the dot's contribution to the digest
 */
record Route(Dot dot, Field field, long sum) implements Dots.Entry {

  /** @param hash the hash of the field */
  static Route of(Dots.Entry inner, Field field, long hash) {
    return new Route(inner.dot(), field, FieldTable.placed(hash, inner.sum()));
  }
}
