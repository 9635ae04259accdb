package io.miso.node.replication.stream;

/**
 * A peer violated the protocol, and its stream is closed. The message is the predicate of a
 * sentence about the peer, as in "sent a malformed state".
 */
public final class PeerFaultException extends Exception {
  private static final long serialVersionUID = 1;

  public PeerFaultException(String message) {
    super(message, null, false, false);
  }
}
