package io.miso.sdk;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A named group of CRDTs of one function. Getting a CRDT sends nothing and creates nothing: it comes into being with the first
 * write. A name belongs to one type at a time; operations of another type end in {@link MisoException.WrongType}.
 *
 * <p>Names are any text but the empty one; another one is {@link MisoException.InvalidRequest} at once.
 */
public interface StatefulObject extends ObjectCrdts {

  /** The function that owns this object. */
  String function();

  /** The id of this object. */
  String id();

  /**
   * Deletes what the node has seen under a name, of whatever type, on all nodes; changes made elsewhere at the same time survive. A
   * deleted counter is 0 and counts on from there. Proxies stay usable.
   *
   * @return whether there was anything: false for a name that was never written or is already deleted
   */
  boolean deleteCrdt(String name);

  /** {@link #deleteCrdt} without waiting. */
  CompletionStage<Boolean> deleteCrdtAsync(String name);

  /**
   * Deletes every CRDT of this object as {@link #deleteCrdt} does. Not atomic: where it ends {@link MisoException.Unconfirmed}, some
   * may be deleted and others not; it may be repeated without harm.
   *
   * @return how many there were
   */
  int delete();

  /** {@link #delete} without waiting. */
  CompletionStage<Integer> deleteAsync();

  /** The CRDTs that carry content on this node, sorted by name; those deleted or never written are not among them. */
  List<CrdtEntry> list();

  /** {@link #list} without waiting. */
  CompletionStage<List<CrdtEntry>> listAsync();

  /**
   * Registers this instance of the function (its replica id) with the node, which then receives what other nodes write for the
   * function. Over a daemon an instance is registered from the greeting to the farewell, so this is for those that unregistered; any
   * operation does the same. A daemon that is restarted is told again, as soon as the connection to it is back.
   *
   * @return true if the instance is new to the node, false if it was registered
   */
  boolean registerServerlessFunction();

  /** {@link #registerServerlessFunction} without waiting. */
  CompletionStage<Boolean> registerServerlessFunctionAsync();

  /**
   * Takes this instance of the function from the node. Where it was the last one, what the node has not yet sent of the function goes
   * out first, to the nodes that it reaches, which takes two seconds at most.
   *
   * @return true if the instance was registered
   */
  boolean unregisterServerlessFunction();

  /** {@link #unregisterServerlessFunction} without waiting. */
  CompletionStage<Boolean> unregisterServerlessFunctionAsync();

  /**
   * Waits until every node that runs the function and can be reached has what this node held of the object when called. Does not fail when
   * some do not answer in time: the result names them. Nor does it wait for a node that cannot be reached, or for the return of one whose
   * connection breaks meanwhile: the result names those as well, at once where no other node is waited for.
   *
   * @param timeout how long to wait, from 1 ms to 10 minutes
   */
  SyncResult sync(Duration timeout);

  /** {@link #sync} without waiting. */
  CompletionStage<SyncResult> syncAsync(Duration timeout);

  /**
   * The CRDTs of this object, each of which lasts so long after each change that is made through this: a counter of a minute, a cart of a visitor.
   *
   * <pre>{@code
   * long requests = object.lasting(Duration.ofMinutes(1)).getPNCounter("12:05").add(1);
   * }</pre>
   *
   * <p>No node ever has such a change without its end. A {@link BoundedCounter} does not expire: its changes are {@link MisoException.InvalidRequest} here.
   *
   * @param time from 1 ms on
   */
  default ObjectCrdts lasting(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Has every CRDT that there is in this object be over after a time, as {@link Expiring#expireAfter} does, but BoundedCounters. Those that come into being later are not
   * over with them. Not atomic, as {@link #delete}.
   *
   * @param time from 1 ms on
   * @return how many there were
   */
  default int expireAfter(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** {@link #expireAfter} without waiting. */
  default CompletionStage<Integer> expireAfterAsync(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * As {@link #expireAfter}, at a time; at once where that has passed.
   *
   * @param moment after 1970
   * @return how many there were
   */
  default int expireAt(Instant moment) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** {@link #expireAt} without waiting. */
  default CompletionStage<Integer> expireAtAsync(Instant moment) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Takes the end of every CRDT of this object away. Fields of maps keep their own. Not atomic, as {@link #delete}.
   *
   * @return as {@link #expireAfter}
   */
  default int persist() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** {@link #persist} without waiting. */
  default CompletionStage<Integer> persistAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * When the last CRDT of this object is over, by the clocks of the nodes; empty where there is none, or one of them stays, as a {@link BoundedCounter} always does.
   * They are not read at one moment.
   */
  default Optional<Instant> expiresAt() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** {@link #expiresAt} without waiting. */
  default CompletionStage<Optional<Instant>> expiresAtAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** The CRDTs of this object, for operations that are applied all or none. */
  Batch batch();

  /**
   * Tells what every CRDT of this object holds on this node, then each change, as {@link Watchable#watch} does for one. CRDTs without content
   * are told where they lose it.
   */
  Watch watch(Watcher<? super CrdtChange> watcher);

  /** As {@link #watch(Watcher)}, of the CRDTs whose names begin so. */
  Watch watch(String prefix, Watcher<? super CrdtChange> watcher);

  /**
   * The CRDTs of this object, for changes that all nodes that run the function should have.
   *
   * @param timeout how long to wait for them after each change, from 1 ms to 10 minutes
   */
  Delivery delivery(Duration timeout);

  /**
   * The CRDTs of this object, for changes that so many other nodes should have.
   *
   * @param nodes above 0
   * @param timeout how long to wait for them after each change, from 1 ms to 10 minutes
   */
  Delivery delivery(int nodes, Duration timeout);
}
