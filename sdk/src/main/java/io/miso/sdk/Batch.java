package io.miso.sdk;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A group of operations on the CRDTs of one object that the node applies atomically: if it rejects
 * one operation, it applies none. The asynchronous methods of the batch's CRDTs only queue
 * operations; {@link #apply} sends them.
 *
 * <pre>{@code
 * Batch batch = object.batch();
 * CompletionStage<Long> left = batch.getBoundedCounter("stock").subtractAsync(1);
 * batch.getORSet("orders").addAsync("o-1");
 * batch.apply();
 * }</pre>
 *
 * <p>The stages complete when the batch does. Waiting for a stage before {@code apply}, calling a
 * blocking method and starting a watch all throw {@link IllegalStateException}. A read in the batch
 * sees the writes that were queued before it.
 *
 * <p><b>Isolation.</b> Another batch on the same object and node sees all of this batch or none of
 * it, but a read outside a batch may see only a part. The batch is replicated as a unit, unless a
 * connection breaks: then peers may receive it in parts.
 *
 * <p><b>Conditions.</b> The methods {@code require…} and {@link #once} add a condition. It sees the
 * writes that were queued before it. If it fails, the batch applies nothing. Its CRDT can be any
 * handle of the batch's object. Unless the function has a primary, each node tests its own replica,
 * so two nodes can both pass the same condition.
 */
public interface Batch extends ObjectCrdts {

  /**
   * Sends the queued operations and waits until the node has applied them. A batch can be applied
   * only once.
   *
   * @throws MisoException the error of the rejected operation. Nothing was applied, and all stages
   *     fail with this error. {@link MisoException.Unconfirmed} means that either all operations
   *     were applied or none.
   * @throws IllegalStateException if the batch was already applied
   */
  void apply();

  /** Asynchronous version of {@link #apply}. */
  CompletionStage<@Nullable Void> applyAsync();

  /**
   * Like {@link #apply}, but returns false instead of throwing {@link MisoException.ConditionFailed}.
   */
  default boolean tryApply() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #tryApply}. */
  default CompletionStage<Boolean> tryApplyAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Requires that no batch with this id was applied to the object within the TTL, so that a retried
   * invocation applies nothing. The node tests this before all other conditions, and remembers the
   * id in a flag named {@code miso:once:ID}. Without a primary, two nodes can both pass this condition.
   *
   * @param ttl at least 1 ms; longer than the time in which retries can arrive
   */
  default Batch once(String id, Duration ttl) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Requires that a CRDT or map field has no content. Without a primary, two nodes can both pass this condition. */
  default Batch requireAbsent(Conditional<?> crdt) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Requires that a CRDT has not changed since {@link Conditional#getVersioned} returned the version.
   * Without a primary, two nodes can both pass this condition.
   */
  default Batch requireUnchanged(Conditional<?> crdt, String version) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Requires a register to have a value, as its element type reads it. Without a primary, two nodes can both pass this condition. */
  default <E> Batch requireEqual(SingleValueRegister<E> register, E value) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Requires a document to have a value, as its type reads it. Without a primary, two nodes can both pass this condition. */
  default <T> Batch requireEqual(Document<T> document, T value) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Requires a counter or HyperLogLog to have a value; an absent one has 0. Without a primary, two nodes can both pass this condition. */
  default Batch requireEqual(Conditional<Long> counter, long value) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Requires a flag to have a value; an absent one is false. Without a primary, two nodes can both pass this condition. */
  default Batch requireEqual(CrdtFlag flag, boolean value) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Requires a set or MVRegister to have exactly these elements. Without a primary, two nodes can both pass this condition. */
  default <E> Batch requireEqual(Conditional<Set<E>> set, Set<E> elements) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Requires a list to have exactly these elements. Without a primary, two nodes can both pass this condition. */
  default <E> Batch requireEqual(CrdtList<E> list, List<E> elements) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Requires a log to have exactly these elements, oldest first. Without a primary, two nodes can both pass this condition. */
  default <E> Batch requireEqual(CrdtLog<E> log, List<E> elements) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Requires a sorted set to have exactly these scores. Its members must be stored as strings. Without a primary, two nodes can both pass this condition. */
  default <E> Batch requireEqual(CrdtSortedSet<E> set, Map<E, ? extends Number> scores) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Requires a map to have exactly these values. Its keys must be stored as strings. Without a
   * primary, two nodes can both pass this condition.
   *
   * @param type reads the whole value under each key: that of a register, counter or flag, a set as
   *     an array, or a nested map as an object
   */
  default <K, V> Batch requireEqual(ORMap<K> map, Map<K, V> values, ElementType<V> type) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Like {@code requireEqual}, for any type, but compares the stored form. The value of a log is an
   * array of its elements, that of a sorted set an object of scores, and that of a map an object of
   * its fields' values.
   */
  default Batch requireValue(Conditional<?> crdt, Element value) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Requires that a lease on a lock of this object has neither expired nor been released. */
  default Batch requireHeld(Lease lease) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns a view of this same batch in which every write also sets a TTL. */
  @Override
  default Batch withTtl(Duration ttl) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Makes this batch, with all its operations, a delivery to all nodes. */
  @Override
  default BatchDelivery delivery(Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Makes this batch, with all its operations, a delivery to the given number of peers. */
  @Override
  default BatchDelivery delivery(int nodes, Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Makes this batch, with all its operations, a delivery to all nodes of the sites in a scope. */
  @Override
  default BatchDelivery delivery(SyncScope scope, Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Makes this batch, with all its operations, a delivery to the given number of nodes in a scope. */
  @Override
  default BatchDelivery delivery(SyncScope scope, int nodes, Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
