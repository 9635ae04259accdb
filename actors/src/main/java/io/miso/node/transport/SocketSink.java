package io.miso.node.transport;

import akka.Done;
import akka.stream.Attributes;
import akka.stream.Inlet;
import akka.stream.SinkShape;
import akka.stream.stage.AbstractInHandler;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.util.ByteString;
import io.miso.node.identity.ExactTimers;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Writes to the socket of an {@link Http1Tunnel}, and ends the connection's output afterwards. Akka
 * owns the selector, so a full socket is polled with backoff.
 */
final class SocketSink extends GraphStage<SinkShape<ByteString>> {
  /** The JDK copies each write into a native buffer, which the thread then keeps. */
  private static final int WRITE_BYTES = 64 << 10;

  private static final long MIN_BACKOFF_MS = 5;
  private static final long MAX_BACKOFF_MS = 200;

  private final Inlet<ByteString> in = Inlet.create("socket.in");
  private final SinkShape<ByteString> shape = SinkShape.of(in);
  private final ConnectionGuard.Connection connection;

  SocketSink(ConnectionGuard.Connection connection) {
    this.connection = connection;
  }

  @Override
  public SinkShape<ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    private final AsyncCallback<Done> retry = createAsyncCallback(due -> write());
    private ByteString unsent = ByteString.emptyByteString();
    private long backoffMs = MIN_BACKOFF_MS;

    Logic() {
      super(shape);
      setHandler(in, new AbstractInHandler() {
        @Override
        public void onPush() {
          unsent = grab(in);
          write();
        }

        @Override
        public void onUpstreamFinish() {
          if (unsent.isEmpty()) {
            completeStage();
          }
        }
      });
    }

    @Override
    public void preStart() {
      setKeepGoing(true);
      AsyncCallback<Boolean> stop = createAsyncCallback(ended -> completeStage());
      connection.outputEnded().thenAccept(stop::invoke);
      pull(in);
    }

    @Override
    public void postStop() {
      connection.endOutput();
    }

    private void write() {
      try {
        if (!flush()) {
          var unused = ExactTimers.schedule(
              backoffMs, TimeUnit.MILLISECONDS, () -> retry.invoke(Done.done()));
          backoffMs = Math.min(MAX_BACKOFF_MS, 2 * backoffMs);
        } else if (isClosed(in)) {
          completeStage();
        } else {
          pull(in);
        }
      } catch (IOException disconnected) {
        completeStage();
      }
    }

    /** Returns false if the socket is full. */
    private boolean flush() throws IOException {
      while (!unsent.isEmpty()) {
        int written = connection.write(unsent.take(WRITE_BYTES).asByteBuffer());
        if (written == 0) {
          return false;
        }
        unsent = unsent.drop(written);
        backoffMs = MIN_BACKOFF_MS;
      }
      return true;
    }
  }
}
