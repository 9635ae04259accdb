package io.miso.crdt;

/** Searches the stored keys of a collection, including those that readers do not see. */
public interface KeyIndex {

  /** Returns the number of keys below a bound, in canonical order. A map's key counts once per field. */
  int countBelow(Value bound);

  /** Returns true if a key contains a {@linkplain DisplacedTimes displaced time}, in constant time. */
  boolean hasDisplacedTimes();
}
