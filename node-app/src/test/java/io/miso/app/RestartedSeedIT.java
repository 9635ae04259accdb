package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.sdk.Miso;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A seed without storage and without mDNS meets its peers again only when they dial it. */
@Timeout(120)
final class RestartedSeedIT {

  /** The peer dials later than the seed starts. */
  private static final String SLOW_REDIALS =
      "-Dmiso.peers.redial-min=6s -Dmiso.peers.redial-max=30s";

  @Test
  void firstRead_findsTheDataOfAPeer(@TempDir Path directory) throws InterruptedException {
    try (DaemonCluster cluster = DaemonCluster.start(
            2, directory, Map.of("MISO_STORAGE_MODE", "none", "JDK_JAVA_OPTIONS", SLOW_REDIALS));
        Miso onPeer = cluster.daemon(1).open("shop")) {
      onPeer.statefulObject().getPNCounter("stock").add(7);
      cluster.daemon(0).process().kill();

      try (Miso onSeed = cluster.restart(cluster.daemon(0)).open("shop")) {
        assertThat(onSeed.statefulObject().getPNCounter("stock").getValue()).isEqualTo(7);
      }
    }
  }
}
