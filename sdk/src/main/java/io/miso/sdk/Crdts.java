package io.miso.sdk;

/**
 * A container of CRDTs: an object, which addresses them by name, or a map, which addresses them by
 * key. The getters return a local handle and send no request. The first write creates the CRDT.
 *
 * @param <K> the type of the names or keys
 */
public interface Crdts<K> {

  /** Returns a handle to a grow-only counter. */
  GCounter getGCounter(K key);

  /** Returns a handle to a counter that can be incremented and decremented. */
  PNCounter getPNCounter(K key);

  /** Returns a handle to a grow-only set. */
  <E> GSet<E> getGSet(K key, ElementType<E> type);

  /** Returns a handle to an add-wins set. */
  <E> ORSet<E> getORSet(K key, ElementType<E> type);

  /** Returns a handle to a remove-wins set. */
  <E> RWSet<E> getRWSet(K key, ElementType<E> type);

  /** Returns a handle to a multi-value register. */
  <E> MVRegister<E> getMVRegister(K key, ElementType<E> type);

  /** Returns a handle to a last-writer-wins register. */
  <E> LWWRegister<E> getLWWRegister(K key, ElementType<E> type);

  /** Returns a handle to a register that keeps the greatest value. */
  <E> MaxRegister<E> getMaxRegister(K key, ElementType<E> type);

  /** Returns a handle to a register that keeps the least value. */
  <E> MinRegister<E> getMinRegister(K key, ElementType<E> type);

  /** Returns a handle to an enable-wins flag. */
  EWFlag getEWFlag(K key);

  /** Returns a handle to a disable-wins flag. */
  DWFlag getDWFlag(K key);

  /** Returns a handle to a map. */
  <J> ORMap<J> getORMap(K key, ElementType<J> keys);

  /** Returns a handle to a set of strings. */
  default GSet<String> getGSet(K key) {
    return getGSet(key, ElementType.STRING);
  }

  /** Returns a handle to a set of strings. */
  default ORSet<String> getORSet(K key) {
    return getORSet(key, ElementType.STRING);
  }

  /** Returns a handle to a set of strings. */
  default RWSet<String> getRWSet(K key) {
    return getRWSet(key, ElementType.STRING);
  }

  /** Returns a handle to a register of strings. */
  default MVRegister<String> getMVRegister(K key) {
    return getMVRegister(key, ElementType.STRING);
  }

  /** Returns a handle to a register of strings. */
  default LWWRegister<String> getLWWRegister(K key) {
    return getLWWRegister(key, ElementType.STRING);
  }

  /** Returns a handle to a register of strings. */
  default MaxRegister<String> getMaxRegister(K key) {
    return getMaxRegister(key, ElementType.STRING);
  }

  /** Returns a handle to a register of strings. */
  default MinRegister<String> getMinRegister(K key) {
    return getMinRegister(key, ElementType.STRING);
  }

  /** Returns a handle to a map with string keys. */
  default ORMap<String> getORMap(K key) {
    return getORMap(key, ElementType.STRING);
  }
}
