package io.miso.redis.relay;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.ClientState;
import io.miso.grpc.replication.v1.TunnelSegment;
import io.miso.grpc.replication.v1.TunnelSegment.Signal;
import io.miso.redis.net.Connection;
import io.miso.redis.net.Endpoint;
import io.miso.redis.resp.ByteQueue;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The primary's end of a client's tunnel. To its {@link Connection}, it behaves like a socket. */
public final class Guest implements Tunnel, Endpoint {
  private final TunnelLink link;
  private final long id;
  private final String address;
  private final String localAddress;
  private final ByteQueue input = new ByteQueue();

  /** The state with which the client arrives, or that with which it returns. */
  private @Nullable ClientState state;

  private @Nullable Connection connection;
  private long reportedRequests;
  private long sentBytes;
  private long confirmedBytes;
  private boolean isInputOver;
  private boolean isFlushed;
  private boolean isScheduled;
  private boolean isOver;

  Guest(TunnelLink link, long id, ClientState state) {
    this.link = link;
    this.id = id;
    this.state = state;
    this.address = state.getAddress();
    this.localAddress = state.getLocalAddress();
  }

  /** Returns the function of a client that has yet to be admitted. */
  public String function() {
    return requireNonNull(state).getFunction();
  }

  /** Returns, once, the state with which the client arrives. */
  public ClientState takeState() {
    ClientState first = requireNonNull(state);
    state = null;
    return first;
  }

  /** Returns the client at once, instead of serving it. */
  public void turnAway() {
    end(segment().setState(takeState().toByteString()).setSignal(Signal.RETURN));
  }

  /** Closes the client's connection with an error, instead of serving it. */
  public void refuse(String reply) {
    end(segment().setData(ByteString.copyFromUtf8(reply)).setSignal(Signal.CLOSE));
  }

  /** Returns the client to its own node, after its replies. */
  public void giveBack(ClientState last) {
    state = last;
    requireNonNull(connection).closeAfterReplies();
  }

  private TunnelSegment.Builder segment() {
    reportedRequests = connection == null ? 0 : connection.parsedRequests();
    return TunnelSegment.newBuilder().setTunnel(id).setToOrigin(true).setProgress(reportedRequests);
  }

  private void end(TunnelSegment.Builder last) {
    if (!isOver) {
      isOver = true;
      link.send(last);
    }
  }

  @Override
  public void received(TunnelSegment segment, ByteString unused) {
    if (segment.getSignal() == Signal.CLOSE) {
      isOver = true;
      abortSoon();
      return;
    }
    input.add(segment.getData().asReadOnlyByteBuffer());
    confirmedBytes = Math.max(confirmedBytes, segment.getProgress());
    isInputOver |= segment.getSignal() == Signal.END_OF_INPUT;
    wake();
  }

  @Override
  public void broken() {
    end(segment().setSignal(Signal.CLOSE));
    abortSoon();
  }

  private void abortSoon() {
    if (connection != null) {
      link.owner.context.execute(connection::abort);
    }
  }

  private void wake() {
    if (!isScheduled) {
      isScheduled = true;
      link.owner.context.execute(() -> {
        isScheduled = false;
        requireNonNull(connection).ready(true);
      });
    }
  }

  @Override
  public void attach(Connection owner) {
    connection = owner;
    link.send(segment().setSignal(Signal.OPENED));
  }

  @Override
  public String remoteAddress() {
    return address;
  }

  @Override
  public String localAddress() {
    return localAddress;
  }

  @Override
  public void watch(boolean reads, boolean writes) {
    Connection own = requireNonNull(connection);
    if (isInputOver && !own.isClosing() && own.handler().isBlocked()) {
      own.closeAfterReplies();
    }
    if (!isOver && own.parsedRequests() != reportedRequests) {
      link.send(segment());
    }
    if (reads && !input.isEmpty()) {
      wake();
    }
  }

  @Override
  public boolean read(ByteBuffer target) {
    int count = Math.min(input.size(), target.remaining());
    target.put(input.head(count));
    input.removeFirst(count);
    return true;
  }

  @Override
  public void write(ByteBuffer source) throws IOException {
    if (isOver) {
      throw new IOException("the tunnel has ended");
    }
    int count =
        (int) Math.min(source.remaining(), Relay.WINDOW_BYTES - (sentBytes - confirmedBytes));
    if (count > 0) {
      sentBytes += count;
      link.send(segment().setData(ByteString.copyFrom(source, count)));
    }
  }

  /** Includes the replies that may still be in the link's queue. */
  @Override
  public int bufferedBytes() {
    return input.capacity() + (link.isCongested() ? (int) (sentBytes - confirmedBytes) : 0);
  }

  @Override
  public void shutdown() {
    isFlushed = true;
  }

  @Override
  public void shutdownOutput() {
    close();
    abortSoon();
  }

  @Override
  public void close() {
    input.discard();
    if (state != null && isFlushed && requireNonNull(connection).hasAllReplies()) {
      end(segment().setState(state.toByteString()).setSignal(Signal.RETURN));
    } else {
      end(segment().setSignal(Signal.CLOSE));
    }
  }
}
