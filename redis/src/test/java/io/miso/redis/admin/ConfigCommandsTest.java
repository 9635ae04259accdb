package io.miso.redis.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.settings.ClientMemory;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConfigCommandsTest {
  private final TestClient client = TestClient.isolated();

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void tuningParameter_isRememberedUnderBothNames_forOneFunctionOnly() {
    assertThat(client.call("CONFIG SET Hash-Max-Ziplist-Value 1kb")).isEqualTo("OK");

    assertThat(client.call("CONFIG GET HASH-max-*-value"))
        .isEqualTo("[hash-max-listpack-value, 1024, hash-max-ziplist-value, 1024]");
    try (TestClient other = TestClient.isolated()) {
      assertThat(other.call("CONFIG GET hash-max-listpack-value"))
          .isEqualTo("[hash-max-listpack-value, 64]");
    }
  }

  @Test
  void get_listsAParameterOnce_andNothingForAnUnknownName() {
    assertThat(client.call("CONFIG GET databases database? nothing")).isEqualTo("[databases, 16]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "maxmemory 1gb | MISO never deletes keys",
        "maxmemory-policy allkeys-lru | MISO never deletes keys",
        "requirepass secret | with tokens",
        "appendonly yes | MISO_STORAGE_MODE",
        "min-replicas-to-write 1 | use WAIT",
        "databases 4 | can't set immutable config",
        "maxmemory 999999999999999999gb | argument must be a memory value",
        "active-expire-effort 11 | between 1 and 10 inclusive",
        "activedefrag maybe | must be 'yes' or 'no'",
        "proto-max-bulk-len 10gb | argument must be between",
        "hz 12 | duplicate parameter",
        "nothing 1 | Unknown option or number of arguments for CONFIG SET - 'nothing'",
        "timeout | syntax error"
      })
  void refusedParameter_namesTheReason_andNothingIsSet(String parameter, String reason) {
    assertThat(client.call("CONFIG SET hz 11 " + parameter)).startsWith("ERR ").contains(reason);
    assertThat(client.call("CONFIG GET hz")).isEqualTo("[hz, 10]");
  }

  @Test
  void unsupportedParameter_acceptsItsCurrentValue() {
    assertThat(client.call("CONFIG SET maxmemory 0mb maxmemory-policy NOEVICTION save \"\""))
        .isEqualTo("OK");
  }

  @Test
  void bulkLimit_appliesToTheFunctionThatSetIt() {
    client.call("CONFIG SET proto-max-bulk-len 1mb");
    client.sendRaw("*2\r\n$4\r\nECHO\r\n$1048577\r\n");

    assertThat(client.next()).contains("invalid bulk length");
    try (TestClient other = TestClient.isolated()) {
      assertThat(other.call("ECHO", "x".repeat(1048577))).hasSize(1048577);
    }
  }

  @Test
  void numberOfConfiguredFunctions_isLimited_andResetStatClearsTheCounters() {
    try (TestNode node = TestNode.start(Map.of("miso.limits.functions", 1));
        TestClient first = node.connect();
        TestClient second = node.connect("second")) {
      first.call("CONFIG SET hz 11");
      assertThat(second.call("CONFIG SET hz 11")).contains("miso.limits.functions");
      first.call("CONFIG SET hz 10");
      assertThat(second.call("CONFIG SET hz 11")).isEqualTo("OK");

      assertThat(first.call("INFO errorstats")).contains("errorstat_ERR:count=1\r\n");
      first.call("CONFIG RESETSTAT");
      assertThat(first.call("INFO errorstats")).isEqualTo("# Errorstats\r\n");
    }
  }

  @Test
  void slowLog_hasOnlyTheFunctionsCommands_shortenedAndWithoutPasswords() {

    client.call("CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 2");
    client.call("ECHO", "x".repeat(130));
    client.call("HELLO 9 AUTH user secret");

    assertThat(client.call("SLOWLOG GET -1"))
        .containsSubsequence("[HELLO, (redacted)", "x... (2 more bytes)]")
        .doesNotContain("secret", "CONFIG");
    try (TestClient other = TestClient.isolated()) {
      assertThat(other.call("SLOWLOG GET")).isEqualTo("[]");
    }
    client.call("SLOWLOG RESET");
    assertThat(client.call("SLOWLOG GET")).doesNotContain("HELLO");
  }

  @Test
  void slowLog_isOnByDefault() {
    client.call("EVAL", "local start = os.clock() while os.clock() - start < 0.02 do end", "0");

    assertThat(client.call("SLOWLOG GET")).contains("os.clock()");
  }

  @Test
  void slowLogs_shareAMemoryLimit_thatShortensOnlyTheLargest() {
    String enable = "CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 1000";
    // A command without keys, because looking up this many would take seconds.
    String large = "SCRIPT EXISTS" + (" " + "k".repeat(128)).repeat(30) + "\r\n";
    client.call(enable);
    client.call("ECHO oldest");
    List<TestClient> others = Stream.generate(TestClient::isolated)
        .limit(SlowLog.MAX_BYTES / (1000L * large.length()) + 1)
        .toList();

    for (TestClient other : others) {
      other.call(enable);
      other.sendRaw(large.repeat(1000));
      IntStream.range(0, 1000).forEach(i -> other.read());
    }

    assertThat(client.call("SLOWLOG GET")).contains("oldest");
    for (TestClient other : others) {
      try (other) {
        assertThat(Integer.parseInt(other.call("SLOWLOG LEN"))).isBetween(100, 999);
        other.call("CONFIG SET slowlog-log-slower-than -1");
      }
    }
  }

  @Test
  void patternsThatCompileToMoreThanAQuarterOfTheHeap_areRefused() {
    String pattern = "[a]".repeat(21_000);
    Stream<String> patterns = Stream.generate(() -> pattern).limit(256);

    assertThat(
            client.call(Stream.concat(Stream.of("CONFIG", "GET"), patterns).toArray(String[]::new)))
        .containsAnyOf("a quarter of the node's heap", ClientMemory.EXHAUSTED);
    assertThat(client.call("CONFIG", "GET", pattern)).isEqualTo("[]");
  }
}
