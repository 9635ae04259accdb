package io.miso.node;

import static io.miso.node.ClusterCalls.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file that a node writes after it was removed from the cluster. */
final class RemovedNodeExportClusterSimTest {
  private static final Instant LATER = Instant.parse("2200-01-01T00:00:00Z");
  private static final Update LONG_LIVED =
      new Update.Lasting(new Update.CounterAdd(5), new Update.Expire(LATER.toEpochMilli(), false));
  private static final Update SHORT_LIVED =
      new Update.Lasting(new Update.CounterAdd(7), new Update.Expire(10_000, true));

  private static CrdtKey key(String name, CrdtType type) {
    return new CrdtKey(ObjectKey.defaultOf("f"), name, type);
  }

  private static Update field(String key, Update update) {
    return new Update.MapUpdate(new Field(Value.of(key), CrdtType.PNCOUNTER), update);
  }

  @Test
  void file_hasExpiryTimes_andNoExpiredData(@TempDir Path directory) throws Exception {
    Map<String, String> settings =
        Map.of("miso.export-dir", directory.toString(), "miso.peers.forget-after", "60 s");
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = SimulatedCluster.of(3, 1, settings)) {
      for (SimulatedNode node : cluster.nodes()) {
        done(cluster, node, key("shared", CrdtType.PNCOUNTER), new Update.CounterAdd(1));
      }
      cluster.advance(Duration.ofSeconds(2));
      SimulatedNode away = cluster.node(2);

      done(cluster, away, key("counter", CrdtType.PNCOUNTER), LONG_LIVED);
      done(cluster, away, key("expired", CrdtType.PNCOUNTER), SHORT_LIVED);
      done(cluster, away, key("map", CrdtType.OR_MAP), field("live", LONG_LIVED));
      done(cluster, away, key("map", CrdtType.OR_MAP), field("expired", SHORT_LIVED));
      cluster.advance(Duration.ofSeconds(2));
      cluster.network().isolate(away);
      for (String name : List.of("counter", "expired", "map")) {
        cluster.await(cluster.node(0).operations().delete(ObjectKey.defaultOf("f"), name));
      }
      cluster.advance(Duration.ofMinutes(2));

      cluster.network().heal();
      cluster.advance(Duration.ofSeconds(30));

      assertThat(log.about("set aside 2 values")).hasSize(1);
      List<String> lines =
          Files.readAllLines(directory.resolve(directory.toFile().list()[0]));
      String value = "\"type\":\"PNCounter\",\"value\":5,\"expiresAt\":\"" + LATER + "\"";
      assertThat(lines).hasSize(2);
      assertThat(String.join("\n", lines))
          .contains("\"name\":\"counter\"," + value + ",\"state\":")
          .contains("\"value\":[{\"key\":\"live\"," + value + "}],\"state\":");
    }
  }
}
