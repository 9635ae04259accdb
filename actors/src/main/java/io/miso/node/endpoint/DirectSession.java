package io.miso.node.endpoint;

import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.direct.FrameReader;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Closed;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.security.Caller;
import io.miso.node.session.SessionStream;
import io.miso.node.session.Sessions;
import io.miso.node.session.frame.SessionFault;
import io.miso.node.session.frame.SessionFault.Kind;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.socket.FramedChannel;
import org.jspecify.annotations.Nullable;

/** Runs a {@link SessionStream} on a direct connection. */
final class DirectSession implements FramedChannel.Endpoint {

  private final FramedChannel channel;
  private final SessionStream stream;
  private final long maxFrameBytes;
  private final LimitCounts limits;
  private @Nullable SessionFault fault;
  private boolean sentFault;

  DirectSession(
      FramedChannel channel,
      Sessions sessions,
      Caller caller,
      long maxFrameBytes,
      LimitCounts limits) {
    this.channel = channel;
    this.stream = new SessionStream(sessions, caller, this::inTurn);
    this.maxFrameBytes = maxFrameBytes;
    this.limits = limits;
  }

  private void inTurn(Runnable task) {
    channel.execute(() -> {
      task.run();
      SessionFault cause = stream.fault();
      if (fault == null && cause != null) {
        fail(cause);
      }
    });
  }

  /** Detaches the session at once, because a client that does not read may never take the last frame. */
  private void fail(SessionFault cause) {
    fault = cause;
    stream.closed();
    channel.finishSoon();
  }

  @Override
  public boolean wantsFrame() {
    return fault == null && stream.wantsMore();
  }

  @Override
  public boolean admits(long length) {
    if (length > maxFrameBytes) {
      fail(new SessionFault(
          Kind.LIMIT,
          "the client sent a frame of " + length + " bytes, which exceeds this node's limit of "
              + maxFrameBytes + " bytes " + limits.refusedBy(Limit.REQUEST_BYTES)));
    }
    return length <= maxFrameBytes;
  }

  @Override
  public void receive(FrameReader reader) throws InvalidProtocolBufferException {
    try {
      stream.take(reader.take(ClientFrame.parser(), SessionRequests.MAX_DEPTH));
    } catch (SessionFault e) {
      fail(e);
    }
  }

  @Override
  public void rejected(InvalidProtocolBufferException cause) {
    fail(
        new SessionFault(Kind.INVALID, "the client sent a malformed frame: " + cause.getMessage()));
  }

  @Override
  public void overBudget(long budgetBytes) {
    fail(new SessionFault(
        Kind.LIMIT,
        "incomplete frames use more than " + budgetBytes
            + " bytes of heap, or more than the node's data and other clients leave; send fewer large values at a time, or raise the node's -Xmx "
            + limits.refusedBy(Limit.HEAP)));
  }

  @Override
  public void inputEnded() {
    stream.halfClosed();
  }

  @Override
  public @Nullable ServerFrame nextFrame() {
    SessionFault cause = fault;
    if (cause == null) {
      return stream.next();
    }
    if (sentFault) {
      return null;
    }
    sentFault = true;
    return ServerFrame.newBuilder()
        .setClosed(Closed.newBuilder()
            .setCode(Statuses.of(cause.kind()).getCode().value())
            .setMessage(String.valueOf(cause.getMessage())))
        .build();
  }

  @Override
  public boolean isFinished() {
    return fault == null ? stream.isOver() : sentFault;
  }

  @Override
  public void closed(@Nullable Throwable cause) {
    stream.closed();
  }
}
