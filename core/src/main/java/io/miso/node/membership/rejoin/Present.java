package io.miso.node.membership.rejoin;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.concurrent.CompletionStage;

/** A node as it is, under whatever id: all that the return of what it held under another one needs of it. Thread-safe. */
public interface Present {
  /** Whether this node has looked for others and has heard of some: before that nobody can be asked. */
  boolean hearsOthers();

  /** Asks all holders of an object and joins what they have; answers how many of them could not be reached. */
  CompletionStage<Integer> ask(ObjectKey object);

  /** Whether there is something of a CRDT here that came from another node. */
  boolean hasFromOthers(CrdtKey key);

  /** Joins a state and has the others told of it; the action, which must only send a message, runs once it is joined. */
  void join(CrdtKey key, Crdt<?> state, Runnable joined);
}
