package io.miso.node.relay;

/** Ends an attempt that has had no effect, because its node does not serve the function. No caller sees it. */
final class MisdirectedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  MisdirectedException() {
    super("this node is not the primary", null, false, false);
  }
}
