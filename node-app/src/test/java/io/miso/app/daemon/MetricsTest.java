package io.miso.app.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import com.typesafe.config.ConfigFactory;
import io.miso.app.process.Stopwatch;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Request;
import io.miso.crdt.CrdtType;
import io.miso.node.MisoNode;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.settings.NodeSettings;
import io.miso.redis.RedisPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class MetricsTest {
  private static final Path DOCUMENT = Path.of("..", "docs", "metrics.md");
  private static final Pattern HELP = Pattern.compile("(?m)^# HELP (miso_\\S+) (.*)$");

  @Test
  void answers503_whileTheNodeStarts() {
    assertThat(page(new Metrics(true), 503)).contains("starting");
  }

  /** What fails here tells the table as it has to be. */
  @Test
  void documentation_hasEachMetric() throws Exception {
    try (MisoNode other = node("");
        MisoNode node = node("\"" + other.host() + ":" + other.port() + "\"")) {
      Metrics metrics = new Metrics(true);
      metrics.areOf(node);
      page(metrics, 200); // from here on operations are counted
      add(node, "f");
      add(node, "one function too many");

      assertThat(Stopwatch.await(
              Duration.ofSeconds(30),
              () -> page(metrics, 200).contains("miso_replication_batches")))
          .isTrue();
      assertThat(Files.readString(DOCUMENT)).contains(table(page(metrics, 200)));
    }
  }

  @Test
  void redisPort_countsCommandsAndErrors_andEachMetricIsDocumented() throws Exception {
    try (MisoNode node = node("")) {
      RedisPort port = RedisPort.start(node);
      Metrics metrics = new Metrics(true);
      metrics.include(port);
      metrics.areOf(node);
      for (String command : List.of("PING", "NOTHING")) {
        try (RedisConnection client =
            RedisConnection.open(port.address(), Duration.ofSeconds(30))) {
          client.call(Request.of(command));
        }
      }

      String page = page(metrics, 200)
          .lines()
          .filter(line -> line.contains("miso_redis_"))
          .collect(Collectors.joining("\n"));
      assertThat(page)
          .contains(
              "miso_redis_connections_total 2.0",
              "miso_redis_commands_total 1.0",
              "miso_redis_errors_total 1.0");
      assertThat(Files.readString(DOCUMENT)).contains(table(page));
    }
  }

  private static void add(MisoNode node, String function) {
    CrdtKey counter = new CrdtKey(ObjectKey.defaultOf(function), "sum", CrdtType.PNCOUNTER);
    node.operations()
        .update(counter, new Update.CounterAdd(1))
        .toCompletableFuture()
        .join();
  }

  private static String table(String page) {
    Map<String, String> rows = new TreeMap<>();
    HELP.matcher(page).results().forEach(help -> {
      String name = help.group(1);
      String type = first(page, "(?m)^# TYPE " + name + " (\\w+)$");
      String labels = Pattern.compile("(?m)^" + name + "(?:_bucket|_count|_sum)?\\{(.*)\\} ")
          .matcher(page)
          .results()
          .flatMap(
              sample -> Pattern.compile("(\\w+)=\"").matcher(sample.group(1)).results())
          .map(label -> label.group(1))
          .filter(label -> !label.equals("le"))
          .collect(Collectors.toCollection(TreeSet::new))
          .stream()
          .map(label -> "`" + label + "`")
          .collect(Collectors.joining(", "));
      rows.put(
          name, "| `" + name + "` | " + type + " | " + labels + " | " + help.group(2) + " |\n");
    });
    return String.join("", rows.values());
  }

  private static String first(String page, String pattern) {
    return Pattern.compile(pattern)
        .matcher(page)
        .results()
        .map((MatchResult found) -> found.group(1))
        .findFirst()
        .orElseThrow();
  }

  private static String page(Metrics metrics, int status) {
    HttpResponse response =
        metrics.answer(HttpRequest.GET("/metrics")).toCompletableFuture().join();
    assertThat(response.status().intValue()).isEqualTo(status);
    return ((HttpEntity.Strict) response.entity()).getData().utf8String();
  }

  private static MisoNode node(String seed) {
    return MisoNode.start(NodeSettings.from(
        ConfigFactory.parseString("""
            miso.grpc { host = "127.0.0.1", port = 0 }
            miso.limits.functions = 1
            miso.redis.port = 0
            miso.discovery { methods = [config], seeds = [%s] }
            """.formatted(seed)).withFallback(ConfigFactory.load())));
  }
}
