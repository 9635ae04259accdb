package io.miso.sdk;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The CRDTs of an object, addressed by name: all types that a map can hold, and those that it
 * cannot. {@link #withTtl}, {@link #batch} and {@link #delivery} combine in any order.
 */
public interface ObjectCrdts extends Crdts<String> {

  /** Returns a handle to a counter that refuses to drop below 0. A map cannot hold this type. */
  BoundedCounter getBoundedCounter(String name);

  /** Returns a handle to a set that is ordered by scores. */
  default <E> CrdtSortedSet<E> getSortedSet(String name, ElementType<E> type) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns a handle to a sorted set of strings. */
  default CrdtSortedSet<String> getSortedSet(String name) {
    return getSortedSet(name, ElementType.STRING);
  }

  /** Returns a handle to a list. */
  default <E> CrdtList<E> getList(String name, ElementType<E> type) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns a handle to a list of strings. */
  default CrdtList<String> getList(String name) {
    return getList(name, ElementType.STRING);
  }

  /**
   * Returns a handle to a log.
   *
   * @param maxLength the number of entries that an append through this handle keeps; 0 for no cap
   */
  default <E> CrdtLog<E> getLog(String name, int maxLength, ElementType<E> type) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns a handle to a log without a cap. */
  default <E> CrdtLog<E> getLog(String name, ElementType<E> type) {
    return getLog(name, 0, type);
  }

  /** Returns a handle to a capped log of strings. */
  default CrdtLog<String> getLog(String name, int maxLength) {
    return getLog(name, maxLength, ElementType.STRING);
  }

  /** Returns a handle to a log of strings without a cap. */
  default CrdtLog<String> getLog(String name) {
    return getLog(name, 0, ElementType.STRING);
  }

  /** Returns a handle to an estimate of the number of distinct elements. */
  default <E> HyperLogLog<E> getHyperLogLog(String name, ElementType<E> type) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns a handle to a HyperLogLog of strings. */
  default HyperLogLog<String> getHyperLogLog(String name) {
    return getHyperLogLog(name, ElementType.STRING);
  }

  /** Returns a handle to a JSON value whose fields merge. */
  default <T> Document<T> getDocument(String name, ElementType<T> type) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns a handle to a document that is a JSON object. */
  default Document<Map<String, @Nullable Object>> getDocument(String name) {
    return getDocument(name, ElementType.OBJECT);
  }

  /** See {@link StatefulObject#withTtl}. The TTL replaces any that this view has. */
  default ObjectCrdts withTtl(Duration ttl) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * See {@link StatefulObject#batch}.
   *
   * @throws IllegalStateException if this is a batch
   */
  default Batch batch() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * See {@link StatefulObject#delivery(Duration)}.
   *
   * @throws IllegalStateException if this is a delivery
   */
  default Delivery delivery(Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * See {@link StatefulObject#delivery(int, Duration)}.
   *
   * @throws IllegalStateException if this is a delivery
   */
  default Delivery delivery(int nodes, Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Like {@link #delivery(Duration)}, for the nodes of the sites in a scope.
   *
   * @throws IllegalStateException if this is a delivery
   */
  default Delivery delivery(SyncScope scope, Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Like {@link #delivery(int, Duration)}, for the nodes of the sites in a scope. If the scope
   * includes other sites, only their nodes count.
   *
   * @throws IllegalStateException if this is a delivery
   */
  default Delivery delivery(SyncScope scope, int nodes, Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
