package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.miso.node.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Isolated, because the nodes of other tests use the same logger. */
@Isolated
final class NoPeerNoticeClusterSimTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void node_reportsThatItFoundNoPeer_onlyIfItNeverHadOne(boolean meetsItsSeed) {
    Logger log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    try (SimulatedCluster cluster = SimulatedCluster.of(1, 1, Map.of())) {
      if (!meetsItsSeed) {
        cluster.crash(0);
      }
      cluster.startNode(
          Map.of("miso.discovery.seeds", List.of(SimulatedCluster.addressOf(0).toString())));
      cluster.advance(Duration.ofSeconds(1));
      if (meetsItsSeed) {
        cluster.crash(0);
      }
      log.addAppender(lines);
      cluster.advance(Duration.ofSeconds(20));
    } finally {
      log.detachAppender(lines);
    }

    assertThat(lines.list)
        .filteredOn(line -> line.getFormattedMessage().startsWith("no peer found"))
        .hasSize(meetsItsSeed ? 0 : 1);
  }
}
