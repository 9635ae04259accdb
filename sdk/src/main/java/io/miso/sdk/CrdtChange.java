package io.miso.sdk;

import java.util.Optional;
import java.util.Set;

/**
 * An immutable notification from a watch on an object: one CRDT and its value at that time. Read
 * the value with the getter for the CRDT's type, as with a {@link MapValue}. A getter throws
 * {@link MisoException.WrongType} if the CRDT, an element or a key has a different type than
 * requested.
 */
public interface CrdtChange {

  /** Returns the name and type of the CRDT. */
  CrdtEntry crdt();

  /**
   * Returns true if the CRDT no longer has any content. The getters then return the value of a CRDT
   * that was never written.
   */
  boolean isDeleted();

  /**
   * Returns the counter's value.
   *
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long getGCounter();

  /**
   * Returns the counter's value.
   *
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long getPNCounter();

  /**
   * Returns the counter's value.
   *
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long getBoundedCounter();

  /** Returns the set's elements as an unmodifiable set. */
  <E> Set<E> getGSet(ElementType<E> type);

  /** Returns the set's elements as an unmodifiable set. */
  <E> Set<E> getORSet(ElementType<E> type);

  /** Returns the set's elements as an unmodifiable set. */
  <E> Set<E> getRWSet(ElementType<E> type);

  /** Returns the register's values as an unmodifiable set. */
  <E> Set<E> getMVRegister(ElementType<E> type);

  /** Returns the register's value, if it has one. */
  <E> Optional<E> getLWWRegister(ElementType<E> type);

  /** Returns the register's value, if it has one. */
  <E> Optional<E> getMaxRegister(ElementType<E> type);

  /** Returns the register's value, if it has one. */
  <E> Optional<E> getMinRegister(ElementType<E> type);

  /** Returns the flag's value. */
  boolean getEWFlag();

  /** Returns the flag's value. */
  boolean getDWFlag();

  /** Returns a snapshot of the map. */
  <K> MapValue<K> getORMap(ElementType<K> keys);

  /** Returns the first page of the sorted set. */
  default <E> Page<ScoredMember<E>> getSortedSet(ElementType<E> type) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns the first page of the list. */
  default <E> Page<E> getList(ElementType<E> type) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns the last page of the log. */
  default <E> Page<LogEntry<E>> getLog(ElementType<E> type) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns the document's value; empty if it was deleted or has expired. */
  default <T> Optional<T> getDocument(ElementType<T> type) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns the estimated number of distinct elements. */
  default long getHyperLogLog() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
