package io.miso.sdk;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A named group of CRDTs that belongs to one function. The getters return a local handle and send
 * no request; the first write creates the CRDT. A name has one type at a time, and operations for
 * another type fail with {@link MisoException.WrongType}.
 *
 * <p>A name can be any non-empty string of well-formed Unicode. An invalid name throws
 * {@link MisoException.InvalidRequest} immediately.
 */
public interface StatefulObject extends ObjectCrdts {

  /** Returns the name of the function that owns this object. */
  String function();

  /** Returns the id of this object. */
  String id();

  /**
   * Deletes the CRDT with this name, of any type, on all nodes. The deletion removes the writes
   * that this node has seen; concurrent writes on other nodes survive, except on a
   * {@link BoundedCounter}, and except the edits of a {@link Document}. Handles remain usable: a
   * deleted counter, for example, counts from 0 again.
   *
   * @return true if the CRDT existed; false if it was never written or was already deleted
   */
  boolean deleteCrdt(String name);

  /** Asynchronous version of {@link #deleteCrdt}. */
  CompletionStage<Boolean> deleteCrdtAsync(String name);

  /**
   * Deletes every CRDT of this object, as {@link #deleteCrdt} does. The deletion is not atomic:
   * after {@link MisoException.Unconfirmed}, only some CRDTs may have been deleted. It is safe to
   * retry.
   *
   * @return the number of deleted CRDTs
   */
  int delete();

  /** Asynchronous version of {@link #delete}. */
  CompletionStage<Integer> deleteAsync();

  /**
   * Returns the CRDTs that have content on this node, sorted by name. CRDTs that were deleted or
   * never written are not listed.
   */
  List<CrdtEntry> list();

  /** Asynchronous version of {@link #list}. */
  CompletionStage<List<CrdtEntry>> listAsync();

  /**
   * Like {@link #list}, but only for the names with a prefix, and fetched page by page.
   *
   * @param prefix empty for all names
   */
  default Paged<CrdtEntry> scanNames(String prefix) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Registers this function instance, identified by its replica id, with the node. The node then
   * receives the function's writes from other nodes.
   *
   * <p>An instance is registered automatically from connecting until
   * {@link Miso#close}, and again after the daemon restarts. This method is therefore needed only
   * after {@link #unregisterServerlessFunction}, and any other operation has the same effect.
   *
   * @return true if the instance was not registered before
   */
  boolean registerServerlessFunction();

  /** Asynchronous version of {@link #registerServerlessFunction}. */
  CompletionStage<Boolean> registerServerlessFunctionAsync();

  /**
   * Unregisters this function instance from the node. If it was the last instance, the node first
   * sends the function's pending changes to its reachable peers, which takes at most two seconds.
   *
   * @return true if the instance was registered
   */
  boolean unregisterServerlessFunction();

  /** Asynchronous version of {@link #unregisterServerlessFunction}. */
  CompletionStage<Boolean> unregisterServerlessFunctionAsync();

  /**
   * Waits until every reachable node of this site that runs the function has the state of this
   * object that the local node held at the time of the call.
   *
   * <p>A peer that does not respond in time causes no exception; the result lists it as missing.
   * The call does not wait for peers that are unreachable or lose their connection; the result
   * lists them as unreachable. If no other peer is pending, the call returns immediately.
   *
   * @param timeout how long to wait, from 1 ms to 10 minutes
   */
  SyncResult sync(Duration timeout);

  /** Asynchronous version of {@link #sync}. */
  CompletionStage<SyncResult> syncAsync(Duration timeout);

  /** Like {@link #sync(Duration)}, for the nodes of the sites in a scope. */
  default SyncResult sync(SyncScope scope, Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #sync(SyncScope, Duration)}. */
  default CompletionStage<SyncResult> syncAsync(SyncScope scope, Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Returns a view of this object in which every write also sets the TTL of the CRDT that it
   * changes. This gives a sliding expiry, for example for a rate limit counter or a shopping cart.
   *
   * <pre>{@code
   * long requests = object.withTtl(Duration.ofMinutes(1)).getPNCounter("12:05").add(1);
   * }</pre>
   *
   * <p>The write and its TTL are atomic: no node ever has the write without the expiry time. A
   * {@link BoundedCounter} cannot expire, so writing to one through this view fails with
   * {@link MisoException.InvalidRequest}.
   *
   * @param ttl at least 1 ms, counted from the time that the node applies the write
   */
  @Override
  default ObjectCrdts withTtl(Duration ttl) {
    // Delegates to the older name, which existing implementations override.
    return lasting(ttl);
  }

  /** Alias of {@link #withTtl}. */
  default ObjectCrdts lasting(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Sets a TTL on every existing CRDT of this object except bounded counters, as
   * {@link Expiring#expireAfter} does. CRDTs that are created later are not affected. Like
   * {@link #delete}, this is not atomic. All methods for the object's TTL ignore locks and the ids of
   * {@link Batch#once}.
   *
   * @param time the TTL, at least 1 ms
   * @return the number of affected CRDTs
   */
  default int expireAfter(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #expireAfter}. */
  default CompletionStage<Integer> expireAfterAsync(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Like {@link #expireAfter}, but sets an absolute expiry time. If that time has passed, the CRDTs
   * expire immediately.
   *
   * @param moment a time after the Unix epoch
   * @return the number of affected CRDTs
   */
  default int expireAt(Instant moment) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #expireAt}. */
  default CompletionStage<Integer> expireAtAsync(Instant moment) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Removes the expiry time from every CRDT of this object. Map values keep their own expiry times.
   * Like {@link #delete}, this is not atomic.
   *
   * @return the number of affected CRDTs
   */
  default int persist() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #persist}. */
  default CompletionStage<Integer> persistAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Returns the latest expiry time of this object's CRDTs, measured by the nodes' clocks. The
   * result is empty if the object has no CRDT or if any CRDT has no expiry time, which is always
   * true of a {@link BoundedCounter}. The CRDTs are not read atomically.
   */
  default Optional<Instant> expiresAt() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #expiresAt}. */
  default CompletionStage<Optional<Instant>> expiresAtAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Starts a batch of operations on this object that are applied atomically. */
  @Override
  Batch batch();

  /**
   * Watches all CRDTs of this object. The watcher receives each CRDT's current value on this node
   * and then every change, as with {@link Watchable#watch}. A CRDT without content is reported only
   * at the time that it loses its content.
   */
  Watch watch(Watcher<? super CrdtChange> watcher);

  /** Like {@link #watch(Watcher)}, but only for the CRDTs whose names start with the prefix. */
  Watch watch(String prefix, Watcher<? super CrdtChange> watcher);

  /**
   * Returns a view of this object that tracks each write until all nodes that run the function have
   * acknowledged it.
   *
   * @param timeout how long to wait after each write, from 1 ms to 10 minutes
   */
  @Override
  Delivery delivery(Duration timeout);

  /**
   * Returns a view of this object that tracks each write until the given number of peers have
   * acknowledged it.
   *
   * @param nodes the number of peers, at least 1
   * @param timeout how long to wait after each write, from 1 ms to 10 minutes
   */
  @Override
  Delivery delivery(int nodes, Duration timeout);

  /**
   * Returns a handle to a lock. It uses the CRDTs {@code miso:lock:NAME} and {@code miso:fence:NAME}
   * of this object.
   */
  default Lock getLock(String name) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
