package io.miso.sdk.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.RestoreMode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A slow start extends the node's waits for its peers, so an embedded client must wait longer too. */
final class SlowStartTest {

  @Test
  void startOfTwiceTheNormalTime_doublesTheCallTimeout() {
    NodeSettings settings = NodeSettings.from(
        ConfigFactory.parseString("miso { grpc.port = 0, discovery.methods = [config] }")
            .withFallback(ConfigFactory.load()));

    try (MisoNode node = MisoNode.start(settings, SlowStartTest::delayStart)) {
      NodeBinding binding =
          new NodeBinding(node, "f", "instance", RestoreMode.NODE_DEFAULT, () -> {});

      assertThat(binding.callTimeout()).isBetween(Duration.ofSeconds(20), Duration.ofMinutes(1));
    }
  }

  private static void delayStart(ActorSystem<?> unused) {
    try {
      Thread.sleep(5_000);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
