package io.miso.node.transport;

import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AbstractInHandler;
import akka.stream.stage.AbstractOutHandler;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.util.ByteString;
import java.util.concurrent.CompletionStage;

/**
 * Ends the input of an {@link Http1Tunnel} at a length that becomes known later. It discards further
 * bytes instead of cancelling, because Akka would then abort the connection and lose the responses.
 */
final class TunnelInput extends GraphStage<FlowShape<ByteString, ByteString>> {
  private final Inlet<ByteString> in = Inlet.create("tunnel.in");
  private final Outlet<ByteString> out = Outlet.create("tunnel.out");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
  private final CompletionStage<Long> length;

  TunnelInput(CompletionStage<Long> length) {
    this.length = length;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    private long passed;
    private long limit = Long.MAX_VALUE;

    Logic() {
      super(shape);
      setHandler(in, new AbstractInHandler() {
        @Override
        public void onPush() {
          ByteString bytes = grab(in);
          if (!isClosed(out)) {
            passed += bytes.size();
            push(out, bytes);
          }
          endAt(limit);
        }
      });
      setHandler(out, new AbstractOutHandler() {
        @Override
        public void onPull() {
          pull(in);
        }

        @Override
        public void onDownstreamFinish(Throwable cause) {
          endAt(0);
        }
      });
    }

    @Override
    public void preStart() {
      AsyncCallback<Long> ended = createAsyncCallback(this::endAt);
      length.thenAccept(ended::invoke);
    }

    private void endAt(long bytes) {
      limit = Math.min(limit, bytes);
      if (passed >= limit) {
        complete(out);
        if (!hasBeenPulled(in)) {
          tryPull(in);
        }
      }
    }
  }
}
