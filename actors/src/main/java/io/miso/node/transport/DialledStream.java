package io.miso.node.transport;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.site.SitePermit;
import java.util.Optional;

/** A stream that this node has opened. A redirect replaces its connection before the handshake. Thread-safe. */
final class DialledStream implements PeerStream {

  private volatile PeerStream current;
  private boolean isClosed;

  DialledStream(PeerStream first) {
    this.current = first;
  }

  /** Continues on another connection, which starts with the Hello. If this stream was closed, it closes that connection instead. */
  synchronized void moveTo(PeerStream next, PeerFrame hello) {
    current = next;
    if (isClosed) {
      next.close();
    } else {
      next.send(hello);
    }
  }

  /** Returns true if a redirect has moved this stream to a direct connection. */
  boolean isDirect() {
    return current instanceof DirectPeerStream;
  }

  @Override
  public void send(PeerFrame frame) {
    current.send(frame);
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    current.close();
  }

  @Override
  public boolean isEncrypted() {
    return current.isEncrypted();
  }

  @Override
  public Optional<SitePermit> permit() {
    return current.permit();
  }

  @Override
  public String remote() {
    return current.remote();
  }
}
