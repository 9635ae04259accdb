package io.miso.node.query;

import io.miso.node.operation.UnavailableException;

/** A query is too large to run without an index that this node is still building or updating. */
final class IndexNotReadyException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  IndexNotReadyException(String message) {
    super(message);
  }
}
