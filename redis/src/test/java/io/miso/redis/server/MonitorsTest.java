package io.miso.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestClients;
import io.miso.redis.TestNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MonitorsTest {
  @RegisterExtension
  final TestClients clients = new TestClients();

  private final TestClient monitor = clients.connect();
  private final TestClient client = clients.connect();

  @BeforeEach
  void start() {
    assertThat(monitor.call("MONITOR")).isEqualTo("OK");
  }

  /** Returns the lines so far, without times and addresses. */
  private List<String> lines() {
    client.call("ECHO end");
    return Stream.generate(monitor::next)
        .takeWhile(line -> !line.endsWith("\"ECHO\" \"end\""))
        .map(line -> line.replaceFirst("^\\d+\\.\\d{6} ", "").replaceFirst(" 127.0.0.1:\\d+]", "]"))
        .toList();
  }

  @Test
  void line_hasTheDatabaseAndTheEscapedArguments() {
    client.call("SELECT 3");
    client.call("SET", "k", "a\"\\\r\n\u00e9\0");

    assertThat(lines())
        .containsExactly("[0] \"SELECT\" \"3\"", "[3] \"SET\" \"k\" \"a\\\"\\\\\\r\\n\\xe9\\x00\"");
  }

  @Test
  void commandsOfTransactionsAndScripts_appearInTheOrderOfRedis() {
    Stream.of("MULTI", "EVAL \"redis.call('del', 'k')\" 0", "EXEC").forEach(client::call);

    assertThat(lines())
        .containsExactly(
            "[0] \"MULTI\"",
            "[0] \"EVAL\" \"redis.call('del', 'k')\" \"0\"",
            "[0 lua] \"del\" \"k\"",
            "[0] \"EXEC\"");
  }

  @Test
  void blockedCommand_appearsOnce() {
    TestClient blocked = clients.connect();
    blocked.send("BLPOP k 0");
    assertThat(monitor.next()).contains("BLPOP");
    client.call("RPUSH k v");

    assertThat(lines()).containsExactly("[0] \"RPUSH\" \"k\" \"v\"");
  }

  @Test
  void passwordsAndOtherFunctions_areHidden() {
    Stream.of("AUTH secret", "HELLO 9 AUTH user secret", "CONFIG SET requirepass secret")
        .forEach(client::call);
    try (TestClient other = TestClient.isolated()) {
      other.call("SET secret 1");
    }

    assertThat(lines()).hasSize(3).noneMatch(line -> line.contains("secret"));
  }

  @Test
  void largeValue_isShortened() {
    client.call("SET", "k", "x".repeat(MonitorLines.MAX_ARGUMENT_BYTES + 5));

    assertThat(lines()).singleElement().asString().endsWith("x... (5 more bytes)\"");
  }

  @Test
  void reset_endsMonitoring() {
    monitor.send("RESET");
    assertThat(monitor.next()).isEqualTo("RESET");
    assertThat(monitor.next()).endsWith("\"RESET\"");
    client.call("PING");

    assertThat(monitor.call("ECHO next")).isEqualTo("next");
  }

  @Test
  void monitorThatFallsBehind_isDisconnected_andTheCommandSucceeds() {
    try (TestNode node = TestNode.start(Map.of("miso.redis.client-buffer", "1 MiB"));
        TestClient slow = node.connect();
        TestClient busy = node.connect()) {
      slow.call("MONITOR");

      assertThat(busy.call("EVAL", "for i = 1, 20000 do redis.call('ping') end return 1", "0"))
          .isEqualTo("1");
      assertThat(slow.isClosedByServer()).isTrue();
    }
  }
}
