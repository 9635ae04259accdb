package io.miso.node;

/**
 * Thrown if a node cannot start. The message is a single line that tells the operator what to do.
 */
public final class NodeStartException extends RuntimeException {
  private static final long serialVersionUID = 1;

  NodeStartException(String message, Throwable cause) {
    super(message, cause);
  }
}
