package io.miso.sdk;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An immutable snapshot of an {@link ORMap}. Its getters mirror the map's, but return values
 * instead of CRDT handles. A missing key has the value of a CRDT that was never written.
 *
 * <p>JSON libraries such as Jackson write a snapshot as an object with the value under each key. A
 * key with CRDTs of several types gets an object with one member per type.
 *
 * <p>All methods throw {@link MisoException.WrongType} if an element or key has a different type
 * than requested.
 *
 * @param <K> the Java type of the keys
 */
public interface MapValue<K> {

  /** Returns the keys as an unmodifiable set, in element order (see {@link Scan}). */
  Set<K> keys();

  /**
   * Returns the data types stored under each key, named as in {@link CrdtEntry}. The map is
   * unmodifiable and ordered like {@link #keys}. Use it to read a map whose structure you do not
   * know.
   */
  default Map<K, Set<String>> types() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Returns the value of the counter under the key, or 0 if there is none.
   *
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long getGCounter(K key);

  /**
   * Returns the value of the counter under the key, or 0 if there is none.
   *
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long getPNCounter(K key);

  /** Returns the unmodifiable elements of the set under the key; empty if there is no set. */
  <E> Set<E> getGSet(K key, ElementType<E> type);

  /** Returns the unmodifiable elements of the set under the key; empty if there is no set. */
  <E> Set<E> getORSet(K key, ElementType<E> type);

  /** Returns the unmodifiable elements of the set under the key; empty if there is no set. */
  <E> Set<E> getRWSet(K key, ElementType<E> type);

  /** Returns the unmodifiable values of the register under the key; empty if there is none. */
  <E> Set<E> getMVRegister(K key, ElementType<E> type);

  /** Returns the value of the register under the key; empty if there is none. */
  <E> Optional<E> getLWWRegister(K key, ElementType<E> type);

  /** Returns the value of the register under the key; empty if there is none. */
  <E> Optional<E> getMaxRegister(K key, ElementType<E> type);

  /** Returns the value of the register under the key; empty if there is none. */
  <E> Optional<E> getMinRegister(K key, ElementType<E> type);

  /** Returns the value of the flag under the key, or false if there is none. */
  boolean getEWFlag(K key);

  /** Returns the value of the flag under the key, or false if there is none. */
  boolean getDWFlag(K key);

  /** Returns the snapshot of the nested map under the key; empty if there is none. */
  <J> MapValue<J> getORMap(K key, ElementType<J> keys);
}
