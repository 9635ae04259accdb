package io.miso.node.replication.fetch;

/** This node's promise to one peer that it creates no name in a function without a fetch; see {@link Passivity}. Thread-safe. */
final class Promise {

  /** Set before a question that ends the promise is queued. The promise is not sent after that. */
  volatile boolean isEnding;

  /** False while the node checks whether the peer has all of its names. */
  volatile boolean isConfirmed;
}
