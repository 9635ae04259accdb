package io.miso.node.operation;

/** The node is leaving or has left, and does nothing more, or is another one now; ask another, or start it again. */
public final class NodeLeftException extends UnavailableException {
  private static final long serialVersionUID = 1;

  public NodeLeftException() {
    this("this node is shutting down");
  }

  private NodeLeftException(String message) {
    super(message);
  }

  /** What was asked of it is asked of nobody any more. */
  public static NodeLeftException startedOver() {
    return new NodeLeftException("this node rejoined the cluster under a new node id; try again");
  }
}
