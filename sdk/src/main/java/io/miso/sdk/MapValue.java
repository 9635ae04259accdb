package io.miso.sdk;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What an {@link ORMap} held at one moment; immutable. It is asked as the map is, and answers with values where the map answers with CRDTs:
 * what is not there reads as what was never written.
 *
 * <p>All methods throw {@link MisoException.WrongType} where an element or key is of another type than asked for.
 *
 * @param <K> what the keys are in Java
 */
public interface MapValue<K> {

  /** The keys, each once, in the order of elements; unmodifiable. */
  Set<K> keys();

  /**
   * The data types under each key, under the names that {@link CrdtEntry} has for them; unmodifiable, in the order of {@link #keys}. For who does
   * not know what is in a map.
   */
  default Map<K, Set<String>> types() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * The value of a counter; 0 if there is none.
   *
   * @throws MisoException.OutOfRange if it does not fit 64 bits
   */
  long getGCounter(K key);

  /**
   * The value of a counter; 0 if there is none.
   *
   * @throws MisoException.OutOfRange if it does not fit 64 bits
   */
  long getPNCounter(K key);

  /** The elements of a set, unmodifiable; none if there is no set. */
  <E> Set<E> getGSet(K key, ElementType<E> type);

  /** The elements of a set, unmodifiable; none if there is no set. */
  <E> Set<E> getORSet(K key, ElementType<E> type);

  /** The elements of a set, unmodifiable; none if there is no set. */
  <E> Set<E> getRWSet(K key, ElementType<E> type);

  /** The values of a register, unmodifiable; none if there is no register. */
  <E> Set<E> getMVRegister(K key, ElementType<E> type);

  /** The value of a register. */
  <E> Optional<E> getLWWRegister(K key, ElementType<E> type);

  /** The value of a register. */
  <E> Optional<E> getMaxRegister(K key, ElementType<E> type);

  /** The value of a register. */
  <E> Optional<E> getMinRegister(K key, ElementType<E> type);

  /** The flag; false if there is none. */
  boolean getEWFlag(K key);

  /** The flag; false if there is none. */
  boolean getDWFlag(K key);

  /** What was in a map inside this one; empty if there is none. */
  <J> MapValue<J> getORMap(K key, ElementType<J> keys);
}
