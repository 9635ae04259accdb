package io.miso.app.console;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.RemoteAddress;
import com.typesafe.config.ConfigFactory;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Request;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.redis.RedisPort;
import io.miso.redis.resp.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class RedisPageTest {
  private static final String DATABASE = "function=shop&object=db0";
  private static final NodeSettings SETTINGS =
      NodeSettings.from(ConfigFactory.parseString("""
      miso.grpc { host = "127.0.0.1", port = 0 }
      miso.redis { host = "127.0.0.1", port = 0, function = shop }
      miso.discovery.methods = [config]
      """).withFallback(ConfigFactory.load()));

  private static MisoNode node;
  private static RedisPort port;
  private static RedisConnection client;

  private final NodePage page = new NodePage(SETTINGS);

  @BeforeAll
  static void start() throws IOException {
    node = MisoNode.start(SETTINGS);
    port = RedisPort.start(node);
    client = RedisConnection.open(port.address(), Duration.ofSeconds(30));
    call("CLIENT", "SETNAME", "checkout");
    call("SET", "user:1", "Ada", "EX", 1000);
    call("HSET", "user:2", "name", "Bo");
    call("RPUSH", "jobs", "x".repeat(5000));
    call("SADD", "superuser:1", "a");
    call("ZADD", "ranks", 1, "a");
    call("XADD", "events", "*", "a", "b");
    call("SET", new byte[] {'b', (byte) 0xff}, "x".repeat(500));
    call("SET", "a", "v");
    call("SET", "z".repeat(100), "v");
  }

  @BeforeEach
  void show() {
    page.include(port);
    page.shows(node);
  }

  @AfterAll
  static void stop() throws IOException {
    client.close();
    node.close();
  }

  @ParameterizedTest
  @CsvSource({
    "user:1, string",
    "user:2, hash",
    "jobs, list",
    "superuser:1, set",
    "ranks, zset",
    "events, stream"
  })
  void key_hasTheTypeAndSizeThatClientsSee(String key, String type) {
    JsonNode row = keys(key + "*").get(0);

    assertThat(row.get("redisType").stringValue()).isEqualTo(type);
    assertThat(Reply.of(row.get("bytes").longValue())).isEqualTo(call("MEMORY", "USAGE", key));
  }

  @Test
  void ttl_isTheTimeLeft_orAbsent() {
    JsonNode rows = keys("user:*");

    assertThat(rows.get(0).get("ttlMs").longValue()).isBetween(1L, 1_000_000L);
    assertThat(rows.get(0).get("type").stringValue()).isEqualTo("CountingRegister");
    assertThat(rows.get(1).has("ttlMs")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "user:*, user:1 user:2",
    "*user:[1], superuser:1 user:1",
    "USER:*, ''",
    "USER:1, superuser:1 user:1",
    "b?, b\\xff"
  })
  void search_isAPattern_ifItHasAWildcard(String search, String found) {
    assertThat(String.join(" ", column(keys(search), "key"))).isEqualTo(found);
  }

  @Test
  void patternBeyondALimit_isRejected() {
    assertThat(get("crdts?" + DATABASE + "&search=*" + "x".repeat(300) + "*"))
        .startsWith("search is not a valid pattern");
  }

  @Test
  void largestKeys_comeFirst() {
    JsonNode largest = json("largest?" + DATABASE);

    assertThat(column(largest.get("rows"), "key")).hasSize(9).startsWith("jobs", "b\\xff");
    assertThat(largest.at("/rows/0/bytes")).isEqualTo(keys("jobs").get(0).get("bytes"));
    assertThat(column(largest.get("rows"), "key")).containsSubsequence("z".repeat(100), "a");
    assertThat(largest.get("isSample").booleanValue()).isFalse();
  }

  @Test
  void clientsAndCommands_areCounted() {
    JsonNode redis = activity("");

    assertThat(column(redis.get("clients"), "name")).containsExactly("checkout");
    assertThat(column(redis.get("clients"), "function")).containsExactly("shop");
    assertThat(json("node").at("/samples/0/7").longValue())
        .isPositive()
        .isEqualTo(redis.get("commands").longValue());
  }

  @Test
  void slowCommands_areLimited_belongToOneFunction_andHaveNoPasswords() {
    call("CONFIG", "SET", "slowlog-log-slower-than", 0);
    for (int i = 0; i < RedisFigures.MOST_SLOW_COMMANDS; i++) {
      call("GET", "caf\u00e9");
    }
    call("AUTH", "default", "hunter2");
    call("HELLO", 2, "AUTH", "default", "hunter2");

    JsonNode slow = activity("").get("slowCommands");

    assertThat(slow.size()).isEqualTo(RedisFigures.MOST_SLOW_COMMANDS);
    assertThat(slow.toString()).contains("[\"GET\",\"caf\u00e9\"]").doesNotContain("hunter2");
    assertThat(activity("other").get("slowCommands").size()).isZero();
  }

  @Test
  void busyEventLoop_leavesTheCountersAndKeys() {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    port.context().execute(released::join);
    try {
      JsonNode redis = json("redis");

      assertThat(redis.get("isBusy").booleanValue()).isTrue();
      assertThat(redis.get("connectedClients").intValue()).isEqualTo(1);
      assertThat(keys("user:*").size()).isEqualTo(2);
      assertThat(json("largest?" + DATABASE).get("examined").intValue()).isEqualTo(9);
    } finally {
      released.complete(true);
    }
  }

  private static Reply call(Object... words) {
    return client.call(Request.of(words));
  }

  private static List<String> column(JsonNode rows, String name) {
    return rows.valueStream().map(row -> row.get(name).stringValue()).toList();
  }

  /** Asks again if the machine is so slow that the event loop seems busy. */
  private JsonNode activity(String function) {
    JsonNode redis = json("redis?function=" + function);
    for (int tries = 0; tries < 30 && redis.get("isBusy").booleanValue(); tries++) {
      redis = json("redis?function=" + function);
    }
    return redis;
  }

  private JsonNode keys(String search) {
    return json("crdts?" + DATABASE + "&search="
            + URLEncoder.encode(search, StandardCharsets.UTF_8))
        .get("rows");
  }

  private JsonNode json(String question) {
    return JsonMapper.shared().readTree(get(question));
  }

  private String get(String question) {
    HttpRequest request = HttpRequest.GET("http://localhost/console/data/" + question)
        .addAttribute(
            AttributeKeys.remoteAddress, RemoteAddress.create(InetAddress.getLoopbackAddress()));
    return ((HttpEntity.Strict)
            page.answer(request).toCompletableFuture().join().entity())
        .getData()
        .utf8String();
  }
}
