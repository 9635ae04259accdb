package io.miso.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.settings.NodeSettings.Seed;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

final class SimulatedLinkTest {
  private static final String EXECUTOR = "link";

  @AfterEach
  void endExecutor() {
    SimulationExecutor.remove(EXECUTOR);
  }

  /** As when a test crashes a node while the actor of another one sends. */
  @Test
  @Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
  void network_canAskALink_whileASenderWaitsForTheNetwork() throws InterruptedException {
    SimulatedTime time = new SimulatedTime();
    SimulatedNetwork network =
        new SimulatedNetwork(time, SimulationExecutor.of(EXECUTOR), new Random(1));
    SimulatedLink link =
        new SimulatedLink(network, new Seed("one", 1), new Seed("two", 1), new Deaf());
    Thread sender = new Thread(() -> link.outgoing().send(PeerFrame.getDefaultInstance()));
    sender.setDaemon(true);

    synchronized (network) {
      sender.start();
      while (sender.getState() != Thread.State.BLOCKED) {
        Thread.onSpinWait();
      }
      assertThat(link.swallows()).isFalse();
    }

    sender.join();
    assertThat(link.nextDueMs()).isEqualTo(time.millis());
  }

  private record Deaf() implements StreamHandler {
    @Override
    public CompletionStage<?> onFrame(PeerFrame frame) {
      return CompletableFuture.completedFuture(frame);
    }

    @Override
    public void onClosed(@Nullable Throwable cause) {}
  }
}
