package io.miso.node.replication.stream;

import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.site.SitePermit;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A stream and the current receiver of its frames: node discovery until the handshake completes,
 * then the peer's actor. The Hello is handled before the next frame is read, so no frame reaches
 * the wrong receiver.
 */
public final class StreamLink implements StreamHandler {

  /** Receives the events of a link; called from the transport's threads, must only send messages. */
  public interface Receiver {
    void frame(StreamLink link, PeerFrame frame, Runnable handled);

    void closed(StreamLink link, @Nullable Throwable cause);
  }

  private final boolean dialledHere;
  private final Receiver opener;
  private Receiver receiver;
  private boolean closed;
  private @Nullable Throwable closedBy;
  private @Nullable PeerStream stream;
  private volatile @Nullable Goodbye farewell;
  private volatile boolean followsRecovery;
  private final AtomicLong frames = new AtomicLong();

  public StreamLink(boolean dialledHere, Receiver opener) {
    this.dialledHere = dialledHere;
    this.receiver = opener;
    this.opener = opener;
  }

  /**
   * Sets the stream. Must be called before the first event can arrive, or from the dialling thread.
   */
  public synchronized void bind(PeerStream opened) {
    stream = opened;
  }

  /** Whether this node opened the stream. */
  public boolean dialledHere() {
    return dialledHere;
  }

  /**
   * Replaces the receiver; the opener is still notified when the stream closes. If it has already
   * closed, the new receiver is notified at once.
   */
  public synchronized void handTo(Receiver next) {
    receiver = next;
    if (closed) {
      next.closed(this, closedBy);
    }
  }

  @Override
  public CompletionStage<Void> onFrame(PeerFrame frame) {
    frames.incrementAndGet();
    if (frame.hasGoodbye()) {
      farewell = frame.getGoodbye();
    }
    CompletableFuture<Void> handled = new CompletableFuture<>();
    receiver().frame(this, frame, () -> handled.complete(null));
    return handled;
  }

  @Override
  public synchronized void onClosed(@Nullable Throwable cause) {
    if (closed) {
      return;
    }
    closed = true;
    closedBy = cause;
    receiver.closed(this, cause);
    if (receiver != opener) {
      opener.closed(this, cause);
    }
  }

  public void send(PeerFrame frame) {
    stream().send(frame);
  }

  /** Sends a last frame, then closes. */
  public void end(PeerFrame last) {
    stream().send(last);
    stream().close();
  }

  /**
   * Sends a last frame and closes. The fault is reported first. Otherwise a peer that disconnects
   * on that frame would count as lost instead of faulty.
   */
  public void end(PeerFrame last, PeerFaultException fault) {
    onClosed(fault);
    end(last);
  }

  public void close() {
    stream().close();
  }

  /** Notes that this node has just recovered from old data. */
  public void markRecovery() {
    followsRecovery = true;
  }

  public boolean followsRecovery() {
    return followsRecovery;
  }

  public synchronized boolean isClosed() {
    return closed;
  }

  /** Returns the number of frames that have arrived. */
  public long framesReceived() {
    return frames.get();
  }

  /** Returns the peer's reason for closing the stream, if it sent one. */
  public Optional<Goodbye> farewell() {
    return Optional.ofNullable(farewell);
  }

  /**
   * Reports the stream as closed at once, without waiting for the peer or the network, and closes
   * it.
   */
  public void abandon(Throwable cause) {
    onClosed(cause);
    stream().close();
  }

  /** Returns true if the peer is authenticated and the stream is encrypted. */
  public boolean isEncrypted() {
    return stream().isEncrypted();
  }

  /** See {@link PeerStream#permit}. */
  public Optional<SitePermit> permit() {
    return stream().permit();
  }

  public String remote() {
    return stream().remote();
  }

  private synchronized Receiver receiver() {
    return receiver;
  }

  private synchronized PeerStream stream() {
    return Objects.requireNonNull(stream, "bound before use");
  }
}
