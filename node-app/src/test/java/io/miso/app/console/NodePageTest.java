package io.miso.app.console;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RemoteAddress;
import com.typesafe.config.ConfigFactory;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.MisoNode;
import io.miso.node.inspection.Largest;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.settings.NodeSettings;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class NodePageTest {
  private static final String HOSTILE = "<b>\"'&=1+1\r\n\u202E\u05E9 \uD83D\uDE00";
  private static final NodeSettings SETTINGS =
      NodeSettings.from(ConfigFactory.parseString("""
      miso.grpc { host = "127.0.0.1", port = 0 }
      miso.discovery.methods = [config]
      """).withFallback(ConfigFactory.load()));

  private static MisoNode node;

  private final NodePage page = new NodePage(SETTINGS);

  @BeforeAll
  static void start() {
    node = MisoNode.start(SETTINGS);
    CompletableFuture.allOf(IntStream.range(0, 120)
            .mapToObj(i -> update(
                new CrdtKey(ObjectKey.defaultOf("many"), "n-" + i, CrdtType.PNCOUNTER),
                new Update.CounterAdd(1 + i)))
            .toArray(CompletableFuture[]::new))
        .join();
  }

  /** A page of its own for each test: it remembers for a moment what it was told. */
  @BeforeEach
  void show() {
    page.shows(node);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/page.js",
        "/entries.js",
        "/faults.js",
        "/keys.js",
        "/lists.js",
        "/plots.js",
        "/primaries.js",
        "/triggers.js",
        "/redis.js",
        "/sites.js",
        "/table.js",
        "/text.js",
        "/verdict.js",
        "/page.css",
        "/icon.svg",
        "/uplot.js",
        "/uplot.css"
      })
  void everyFileOfThePage_isThere_andKeptFromOtherPages(String file) throws Exception {
    HttpResponse answer = get("/console" + file);

    assertThat(answer.status().intValue()).isEqualTo(200);
    assertThat(text(answer)).isNotBlank();
    assertThat(answer.getHeader("Content-Security-Policy").orElseThrow().value())
        .contains("default-src 'none'", "frame-ancestors 'none'")
        .doesNotContain("unsafe", "http");
    assertThat(answer.getHeader("Cross-Origin-Resource-Policy").orElseThrow().value())
        .isEqualTo("same-origin");
    assertThat(answer.getHeader("Access-Control-Allow-Origin")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"/, console", "/console/, ../console"})
  void otherAddresses_leadToThePage(String path, String to) throws Exception {
    assertThat(get(path).getHeader("Location").orElseThrow().value()).isEqualTo(to);
  }

  @Test
  void memory_isTheHeapInUse_evenBeforeAFullCollection() throws Exception {
    JsonNode data = new JsonMapper().readTree(text(get("/console/data/node")));

    assertThat(data.get("mostHeapBytes").asLong())
        .isEqualTo(Runtime.getRuntime().maxMemory());
    assertThat(data.get("heapBytes").asLong())
        .isBetween(1_000_000L, Runtime.getRuntime().maxMemory());
    assertThat(data.get("samples").get(0).get(6).asLong()).isGreaterThan(1_000_000L);
  }

  @Test
  void whileTheNodeStarts_thePageIsThere_andSaysSo() throws Exception {
    NodePage starting = new NodePage(SETTINGS);

    assertThat(get(starting, "/console").status().intValue()).isEqualTo(200);
    HttpResponse data = get(starting, "/console/data/node");
    assertThat(data.status().intValue()).isEqualTo(503);
    assertThat(text(data)).contains("starting");
  }

  @Test
  void hostileNamesAndValues_comeAsTheyAre() throws Exception {
    ObjectKey object = new ObjectKey(HOSTILE, HOSTILE);
    update(
            new CrdtKey(object, HOSTILE, CrdtType.LWW_REGISTER),
            new Update.RegisterAssign(new Value.Text(HOSTILE)))
        .join();
    String name = encoded(HOSTILE);

    assertThat(json("/console/data/functions?search=" + name).at("/rows/0/name").stringValue())
        .isEqualTo(HOSTILE);
    assertThat(json("/console/data/objects?function=" + name).at("/rows/0/id").stringValue())
        .isEqualTo(HOSTILE);
    JsonNode row =
        json("/console/data/crdts?function=" + name + "&object=" + name).at("/rows/0");
    assertThat(row.get("name").stringValue()).isEqualTo(HOSTILE);
    assertThat(JsonMapper.shared().readTree(row.get("text").stringValue()).stringValue())
        .isEqualTo(HOSTILE);
    assertThat(json("/console/data/value?type=LWWRegister&function=" + name + "&object=" + name
                + "&name=" + name)
            .get("text"))
        .isEqualTo(row.get("text"));
  }

  @Test
  void pages_haveFiftyRows_andASearchFindsTheRest() throws Exception {
    String values = "/console/data/crdts?function=many&object="
        + ObjectKey.defaultOf("many").objectId();

    JsonNode last = json(values + "&from=100");
    assertThat(last.get("found").intValue()).isEqualTo(120);
    assertThat(last.get("rows").size()).isEqualTo(20);
    assertThat(json(values).get("rows").size()).isEqualTo(50);
    JsonNode found = json(values + "&search=N-117");
    assertThat(found.get("rows").size()).isEqualTo(1);
    assertThat(found.get("rows").get(0).get("text").stringValue()).isEqualTo("118");
    assertThat(json(values + "&from=9999999999").get("rows").size()).isZero();
  }

  @Test
  void redisPortThatIsOff_isReported() throws Exception {
    assertThat(json("/console/data/node").get("hasRedis").booleanValue()).isFalse();
    assertThat(text(get("/console/data/redis"))).contains("the Redis port is off");
  }

  @Test
  void largest_ofASample_isNotComplete() {
    ObjectKey many = ObjectKey.defaultOf("many");

    Largest sample = node.inspection().largest(many, 119, 3);

    assertThat(sample.isComplete()).isFalse();
    assertThat(sample.examined()).isEqualTo(119);
    assertThat(sample.crdts()).hasSize(3);
    assertThat(node.inspection().largest(many, 120, 3).isComplete()).isTrue();
  }

  @Test
  void lookingOn_isNoUseOfAFunction() throws Exception {
    json("/console/data/objects?function=unknown");
    json("/console/data/crdts?function=unknown&object=o");

    assertThat(json("/console/data/functions?search=unknown").get("found").intValue())
        .isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "objects, function",
    "crdts?function=f, object",
    "value?function=f&object=o&name=n&type=Nothing, type",
    "largest?function=f&object=o, object",
    "functions?from=-1, from",
    "functions?from=x, from",
    "node?after=99999999999999999999, after",
  })
  void badQuestion_isToldWhatIsWrong(String question, String field) throws Exception {
    HttpResponse answer = get("/console/data/" + question);

    assertThat(answer.status().intValue()).isEqualTo(400);
    assertThat(text(answer)).startsWith(field);
  }

  private static CompletableFuture<?> update(CrdtKey key, Update update) {
    return node.operations().update(key, update).toCompletableFuture();
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private JsonNode json(String path) throws Exception {
    return JsonMapper.shared().readTree(text(get(path)));
  }

  private HttpResponse get(String path) throws Exception {
    return get(page, path);
  }

  private static HttpResponse get(NodePage from, String path) throws Exception {
    return from.answer(HttpRequest.GET("http://localhost" + path)
            .addAttribute(
                AttributeKeys.remoteAddress,
                RemoteAddress.create(InetAddress.getLoopbackAddress())))
        .toCompletableFuture()
        .get();
  }

  private static String text(HttpResponse answer) {
    return ((HttpEntity.Strict) answer.entity()).getData().utf8String();
  }
}
