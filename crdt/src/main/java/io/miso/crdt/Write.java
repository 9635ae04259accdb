package io.miso.crdt;

/**
 * The payload of one dot, in a type whose live dots carry data.
 *
 * @param <W> the implementing type; its order is total and consistent with equals
 */
@SuppressWarnings("ComparableType") // an implementation names itself
interface Write<W> extends Comparable<W> {

  /** Returns the lookup key: the element of a set, or the value of a register. */
  Value term();

  /** Returns true if this write makes its term absent, regardless of other writes of that term. */
  default boolean takesAway() {
    return false;
  }

  /**
   * Returns a hash of the content that is the same on every node.
   *
   * @param termHash the hash of {@link #term()}
   */
  long hash(long termHash);

  /** An estimate of the encoded size in bytes, in constant time. */
  long weight();
}
