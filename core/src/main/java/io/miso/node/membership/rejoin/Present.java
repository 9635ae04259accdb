package io.miso.node.membership.rejoin;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.concurrent.CompletionStage;

/**
 * The node under its current id, as needed to recover the states of a previous identity.
 * Implementations are thread-safe.
 */
public interface Present {
  /**
   * Returns whether this node has run discovery and knows a peer. Until then it can ask no peer.
   */
  boolean hearsOthers();

  /**
   * Fetches an object from all its holders and joins their states. Returns the number of
   * unreachable holders.
   */
  CompletionStage<Integer> ask(ObjectKey object);

  /** Returns whether the local replica of a CRDT includes state from another node. */
  boolean hasFromOthers(CrdtKey key);

  /** Returns whether another node or site may have the CRDT. */
  boolean hasOtherHolders(CrdtKey key);

  /** Returns whether joining a state would not change the local replica of a CRDT. May read the disk. */
  boolean includes(CrdtKey key, Crdt<?> state);

  /**
   * Joins a state and replicates it. The action runs after the join and must only send a message.
   */
  void join(CrdtKey key, Crdt<?> state, Runnable joined);
}
