package io.miso.node.session;

import io.miso.grpc.session.v1.Operations;

/** Applies the operations of one stream, by the rules of its session's numbering. */
interface OperationIntake {

  void take(Operations operations);

  /** Releases what the stream holds, after it has closed. */
  default void close() {}
}
