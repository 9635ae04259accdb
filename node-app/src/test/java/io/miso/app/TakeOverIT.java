package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.miso.app.DaemonCluster.Daemon;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A daemon takes over from one that runs beside it, while functions write. */
@Timeout(300)
final class TakeOverIT {
  /** More of them show how the time grows with what the node holds. */
  private static final int COUNTERS = Integer.getInteger("miso.counters", 100);

  /** Far more than a machine takes that has nothing else to do. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

  /** Of this test alone, so that the usual port is free. */
  private static final String ADDRESS = "127.91.3.7";

  @TempDir
  private Path directory;

  @Test
  void
      callersWait_andEachChangeCountsOnce_whileADaemonTakesOver_andTheFirstOneIsThereAgainOnceThatIsKilled()
          throws Exception {
    Map<String, String> variables = Map.of("MISO_TAKE_OVER", "true");
    try (DaemonCluster cluster = DaemonCluster.start(1, directory, variables);
        Miso miso = cluster.daemon(0).open("taken")) {
      for (int i = 0; i < COUNTERS; i++) {
        miso.statefulObject().getPNCounter("counter-" + i).add(1);
      }
      Daemon first = cluster.daemon(0);
      String node = first.status().getNode().getNodeId();
      List<Writer> writers =
          List.of(new Writer(miso.statefulObject("one")), new Writer(miso.statefulObject("two")));
      writers.forEach(writer -> writer.start("writer"));

      Daemon second = cluster.takeOver(first);

      awaitMore(writers);
      long longestMs =
          Latency.ofAll(writers.stream().map(Writer::latency).toList()).percentile(100) / 1_000_000;
      System.out.printf(
          "callers waited for %d ms at most while a daemon with %d counters took over%n",
          longestMs, COUNTERS);
      List<Writer.Account> accounts = writers.stream().map(Writer::stop).toList();
      assertThat(accounts).allSatisfy(account -> assertThat(account.errors()).isEmpty());
      assertThat(longestMs).isLessThan(LONGEST_WAIT.toMillis());
      assertThat(second.status().getNode().getNodeId()).isEqualTo(node);
      assertThat(shown(miso.statefulObject("one"))).isEqualTo(values(accounts.get(0)));
      assertThat(shown(miso.statefulObject("two"))).isEqualTo(values(accounts.get(1)));

      second.process().kill();
      first.process().awaitOutput("restarting this node(?s:.*) is ready");
    }
  }

  /** Kubernetes stops the old one once the new one is ready: a node of an earlier release hands nothing over, nor does one in a function. */
  @Test
  @SuppressWarnings("try") // the first node leaves while the daemon waits
  @Tag("long")
  void daemonThatIsNotGivenTheData_isReady_soThatWhoeverHasThemIsStopped() throws Exception {
    NodeSettings settings = NodeSettings.from(ConfigFactory.parseMap(Map.of(
            "miso.grpc.port",
            0,
            "miso.discovery.methods",
            List.of("config"),
            "miso.storage.mode",
            "async",
            "miso.storage.directory",
            directory.resolve("data").toString()))
        .withFallback(ConfigFactory.load()));
    Map<String, String> variables = Map.of(
        "MISO_TAKE_OVER", "true",
        "MISO_DATA_DIR", directory.resolve("data").toString(),
        "MISO_OVERLAY_DISCOVERY_NODE_TYPE", "config",
        "MISO_GRPC_HOST", ADDRESS,
        "MISO_GRPC_PORT", "0");
    try (Miso before = EmbeddedMiso.start(settings, "kept")) {
      before.statefulObject().getPNCounter("sum").add(5);
      try (MisoProcess daemon = MisoProcess.start(directory, variables, "node")) {
        daemon.awaitOutput("requesting a handover");
        assertThat(readiness()).isNotEqualTo(200);

        daemon.awaitOutput("has not handed it over");
        MisoProcess.await("the daemon is ready", () -> readiness() == 200);

        before.close();
        Matcher ready = daemon.awaitOutput("is ready: gRPC [0-9.]+:(\\d+)");
        try (Miso after = Miso.builder()
            .environment(Map.of())
            .host(ADDRESS)
            .port(Integer.parseInt(ready.group(1)))
            .function("kept")
            .connect()) {
          assertThat(after.statefulObject().getPNCounter("sum").getValue()).isEqualTo(5);
        }
      }
    }
  }

  /** The status of the probe, 0 where nobody answers. */
  private static int readiness() {
    try {
      URL probe = new URL("http", ADDRESS, 8558, "/ready");
      return ((HttpURLConnection) probe.openConnection(Proxy.NO_PROXY)).getResponseCode();
    } catch (IOException e) {
      return 0;
    }
  }

  /** What was answered after the other daemon took over. */
  private static void awaitMore(List<Writer> writers) {
    for (Writer writer : writers) {
      long added = writer.account().added();
      MisoProcess.await("more changes", () -> writer.account().added() > added + 20);
    }
  }

  private static Values values(Writer.Account account) {
    return Values.of(List.of(), List.of(account));
  }

  private static Values shown(StatefulObject object) {
    return new Values(
        Writer.sum(object).getValue(),
        new TreeSet<>(Writer.tags(object).getValue()),
        new TreeSet<>(Writer.place(object).getValue()),
        Writer.open(object).getValue());
  }
}
