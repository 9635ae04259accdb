package io.miso.redis.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.replication.v1.ClientState;
import io.miso.grpc.replication.v1.RedisFrame;
import io.miso.grpc.replication.v1.TunnelSegment;
import io.miso.grpc.replication.v1.TunnelSegment.Signal;
import io.miso.node.MisoNode;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Primaries;
import io.miso.redis.TestNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GuestTest {
  /** A successor can get a subscriber before it has learnt of its role. */
  @Test
  void nodeThatIsNotThePrimary_doesNotConfirmAnArrival() throws InterruptedException {
    try (TestNode other = TestNode.start(Map.of());
        MisoNode origin = startWithoutRedis(other)) {
      Semaphore frames = new Semaphore(0);
      origin.primaries().listen(new SignallingPort(frames));
      PeerLink link = origin.primaries().links().iterator().next();

      link.send(RedisFrame.newBuilder()
          .addSegments(TunnelSegment.newBuilder()
              .setTunnel(1)
              .setSignal(Signal.OPEN)
              .setState(ClientState.newBuilder().setFunction("jobs").build().toByteString()))
          .build());

      assertThat(firstSignal(link, frames)).isEqualTo(Signal.RETURN);
    }
  }

  /** A Redis port would take the frames that the test reads. */
  private static MisoNode startWithoutRedis(TestNode seed) {
    return TestNode.startNode(
        Map.of("miso.discovery.seeds", List.of("127.0.0.1:" + seed.node().peerPort())));
  }

  private static Signal firstSignal(PeerLink link, Semaphore frames) throws InterruptedException {
    while (true) {
      RedisFrame frame = link.poll();
      if (frame == null) {
        frames.acquire();
        continue;
      }
      for (TunnelSegment segment : frame.getSegmentsList()) {
        if (segment.getToOrigin() && segment.getSignal() != Signal.NONE) {
          return segment.getSignal();
        }
      }
    }
  }

  private record SignallingPort(Semaphore frames) implements Primaries.Port {
    @Override
    public void changed() {}

    @Override
    public void received() {
      frames.release();
    }

    @Override
    public void whenClientsMoved(String function, Runnable action) {
      action.run();
    }

    @Override
    public void transfer(String function, PeerLink successor, Runnable action) {
      action.run();
    }
  }
}
