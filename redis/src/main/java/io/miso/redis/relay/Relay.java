package io.miso.redis.relay;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.grpc.replication.v1.ClientState;
import io.miso.grpc.replication.v1.TunnelSegment;
import io.miso.grpc.replication.v1.TunnelSegment.Signal;
import io.miso.node.primary.PeerLink;
import io.miso.redis.net.Connection;
import java.util.ArrayDeque;
import java.util.Deque;

/** The origin's end of a client's tunnel. It keeps each request until the primary has taken it, so that the next primary can get the others. */
public final class Relay implements Tunnel {

  /** The session of the client. */
  public interface Owner {
    /**
     * Continues the session on this node. The connection has the requests that the primary has not executed.
     *
     * @param wasRecalled true if the primary has executed all requests before a {@link #recall}
     */
    void returned(ClientState state, boolean wasRecalled);

    /**
     * Closes the connection, because the tunnel has ended without returning the session.
     *
     * @param receivedBytes the size of the replies that have arrived
     */
    void ended(long receivedBytes);
  }

  /** The limit for the requests, and that for the replies, which the other end has not taken. One request may exceed it. */
  static final int WINDOW_BYTES = 256 * 1024;

  /** The estimated heap usage of a kept request in addition to its bytes. */
  private static final int REQUEST_OVERHEAD = 48;

  /** A primary returns its guest at any command that changes the login. This one has no secret. */
  private static final ByteString RECALL = ByteString.copyFromUtf8("RESET\r\n");

  private final TunnelLink link;
  private final Connection connection;
  private final Owner owner;
  private final long id;
  private final Deque<ByteString> untaken = new ArrayDeque<>();
  private long untakenBytes;
  private long taken;
  private long receivedBytes;
  private long confirmedBytes;
  private boolean isOpened;
  private boolean isRecalled;
  private boolean isInputOver;
  private boolean isOver;

  Relay(TunnelLink link, Connection connection, ClientState state, Owner owner) {
    this.link = link;
    this.connection = connection;
    this.owner = owner;
    this.id = link.open(this);
    link.send(segment().setState(state.toByteString()).setSignal(Signal.OPEN));
  }

  private TunnelSegment.Builder segment() {
    return TunnelSegment.newBuilder().setTunnel(id);
  }

  /** Returns true once a certain primary has the client's state. */
  public boolean isOpenedAt(PeerLink primary) {
    return isOpened && link.peer.equals(primary);
  }

  /** Returns true if the next request may be sent. */
  public boolean isReady() {
    return untakenBytes < WINDOW_BYTES && !isRecalled;
  }

  public long bufferedBytes() {
    return untakenBytes;
  }

  public void send(byte[][] request) {
    ByteString encoded = Requests.encode(request);
    untaken.add(encoded);
    untakenBytes += encoded.size() + REQUEST_OVERHEAD;
    link.send(segment().setData(encoded));
  }

  /** Has the primary return the session after the requests so far. */
  public void recall() {
    isRecalled = true;
    link.send(segment().setData(RECALL));
  }

  /** Tells the primary of the room for replies, and of the end of the input. */
  public void turnEnded(boolean hasInputEnded, boolean hasBacklog) {
    if (receivedBytes - confirmedBytes >= WINDOW_BYTES / 2 && connection.hasRoomForReplies()) {
      confirmedBytes = receivedBytes;
      link.send(segment().setProgress(confirmedBytes));
    }
    if (hasInputEnded && !isInputOver) {
      isInputOver = true;
      link.send(segment().setSignal(Signal.END_OF_INPUT));
    }
    if (hasInputEnded && !hasBacklog && !isRecalled) {
      recall();
    }
  }

  @Override
  public void received(TunnelSegment segment, ByteString state)
      throws InvalidProtocolBufferException {
    receivedBytes += segment.getData().size();
    if (receivedBytes - confirmedBytes > WINDOW_BYTES) {
      throw new InvalidProtocolBufferException("replies beyond the window");
    }
    if (!segment.getData().isEmpty()) {
      connection.forward(segment.getData().asReadOnlyByteBuffer());
    }
    boolean wasReady = isReady();
    for (; taken < segment.getProgress() && !untaken.isEmpty(); taken++) {
      untakenBytes -= untaken.remove().size() + REQUEST_OVERHEAD;
    }
    if (!wasReady && isReady()) {
      connection.resume();
    }
    isOpened |= segment.getSignal() == Signal.OPENED;
    if (segment.getSignal() == Signal.RETURN && !connection.isClosing()) {
      returned(ClientState.parseFrom(state));
    } else if (segment.getSignal() == Signal.CLOSE) {
      isOver = true;
      owner.ended(receivedBytes);
    }
  }

  private void returned(ClientState state) {
    untaken
        .descendingIterator()
        .forEachRemaining(request -> connection.unread(Requests.decode(request)));
    for (int i = state.getUnexecutedCount() - 1; i >= 0; i--) {
      connection.unread(Requests.decode(state.getUnexecuted(i)));
    }
    owner.returned(state, isRecalled && untaken.isEmpty() && state.getUnexecutedCount() == 0);
    isOver = true;
  }

  /** The requests in flight may have been executed, so the client gets no error that it could take for a refusal. */
  @Override
  public void broken() {
    if (!isOver) {
      close();
      owner.ended(receivedBytes);
    }
  }

  /** Ends the tunnel, because the connection has ended. */
  public void close() {
    if (!isOver) {
      isOver = true;
      link.send(segment().setSignal(Signal.CLOSE));
    }
  }
}
