package io.miso.node.operation;

/**
 * Thrown if the node is shutting down or has stopped. Use another node, or
 * restart this one.
 */
public final class NodeLeftException extends UnavailableException {
  private static final long serialVersionUID = 1;

  public NodeLeftException() {
    this("this node is shutting down");
  }

  private NodeLeftException(String message) {
    super(message);
  }

  /** Returns the exception for a request that was abandoned because the node took a new id.
   *
   * @deprecated a node keeps its data and its watches if it takes a new id
   */
  @Deprecated
  public static NodeLeftException startedOver() {
    return new NodeLeftException("this node rejoined the cluster under a new node id; try again");
  }
}
