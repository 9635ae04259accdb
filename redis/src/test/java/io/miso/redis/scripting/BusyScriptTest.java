package io.miso.redis.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Other clients during a long script. The node is in storage mode {@code sync}, in which replies normally wait for a task of the event loop. */
final class BusyScriptTest {
  private static final String ENDLESS =
      "redis.call('set', 'k', 'v') while true do pcall(function() while true do end end) end";

  private static TestNode node;

  private final String function = TestNode.newFunction();
  private TestClient runner;
  private TestClient other;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = TestNode.start(TestNode.storage(directory, "sync"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void connect() {
    runner = node.connect(function);
    other = node.connect(function);
  }

  @AfterEach
  void disconnect() {
    runner.close();
    other.close();
  }

  /** Starts a script, and returns once it is busy. */
  private void occupy(Runnable send) {
    runner.call("GET k");
    runner.call("CONFIG SET lua-time-limit 10");
    send.run();
    other.callUntil("PING", reply -> reply.startsWith("BUSY"));
  }

  @Test
  void killedScript_hasNoEffect_andItsPipelineContinues() {
    occupy(() -> runner.sendRaw("EVAL \"" + ENDLESS + "\" 0\r\nECHO next\r\n"));

    try (TestClient late = node.connect(function)) {
      assertThat(late.call("ECHO " + "x".repeat(500))).startsWith("BUSY");
      assertThat(late.call("FUNCTION KILL")).startsWith("BUSY").endsWith("SCRIPT KILL.");
      assertThat(late.call("SCRIPT KILL")).isEqualTo("OK");
    }
    assertThat(runner.next()).startsWith("ERR Script killed by user");
    assertThat(runner.next()).isEqualTo("next");
    assertThat(other.call("GET k")).isEqualTo("nil");
    assertThat(other.call("SCRIPT KILL")).startsWith("NOTBUSY");
  }

  @Test
  void shortScriptsOfOneTransaction_shareTheirTime() {
    String script =
        "redis.call('set', 'k', 'v') local stop = os.clock() + 0.001 repeat until os.clock() > stop";
    // Together they exceed the time limit, so the transaction cannot commit before it is killed.
    int count = 6000;
    runner.sendRaw("MULTI\r\n" + ("EVAL \"" + script + "\" 0\r\n").repeat(count));
    IntStream.rangeClosed(0, count).forEach(i -> runner.next());
    other.call("GET k");
    other.call("CONFIG SET lua-time-limit 100");
    runner.send("EXEC");

    assertThat(other.callUntil("EXISTS k", reply -> !reply.equals("0"))).startsWith("BUSY");
    assertThat(other.call("SCRIPT KILL")).isEqualTo("OK");
    assertThat(runner.next()).startsWith("EXECABORT").contains("Script killed");
    assertThat(other.call("GET k")).isEqualTo("nil");
  }

  @Test
  void replyThatWaitsForTheDisk_doesNotKeepItsClientFromKillingAScript() {
    other.call("GET k");
    other.call("CONFIG SET lua-time-limit 10");
    other.send("BLPOP jobs 0");
    runner.awaitBlocked(1);
    runner.sendRaw("RPUSH jobs one\r\nEVAL \"" + ENDLESS + "\" 0\r\n");

    assertThat(other.next()).contains("one");
    assertThat(other.call("SCRIPT KILL")).isEqualTo("OK");
    assertThat(runner.next()).isEqualTo("1");
    assertThat(runner.next()).startsWith("ERR Script killed by user");
  }

  @Test
  void busyFunction_isListed_andAbortsOtherTransactions() {
    runner.call(
        "FUNCTION",
        "LOAD",
        "#!lua name=l\nredis.register_function('f', function() " + ENDLESS + " end)");
    occupy(() -> runner.send("FCALL f 0"));

    assertThat(other.call("FUNCTION STATS")).contains("name, f, command, [FCALL, f, 0]");
    assertThat(other.call("MULTI")).isEqualTo("OK");
    assertThat(other.call("EXEC")).startsWith("EXECABORT").contains("BUSY");
    assertThat(other.call("FUNCTION KILL")).isEqualTo("OK");
    assertThat(runner.next()).contains("FUNCTION KILL");
  }

  @Test
  void watchAndClientsOfOtherFunctions_waitForTheEndOfTheScript() {
    occupy(() -> runner.send("EVAL", ENDLESS, "0"));

    try (TestClient stranger = node.connect(TestNode.newFunction());
        TestClient watcher = node.connect(function)) {
      Stream.of("SCRIPT KILL", "SET k w").forEach(stranger::send);
      watcher.send("WATCH k");
      assertThat(other.call("PING")).startsWith("BUSY");
      assertThat(other.call("PING")).startsWith("BUSY");
      assertThat(other.call("SCRIPT KILL")).isEqualTo("OK");

      assertThat(stranger.next()).startsWith("NOTBUSY");
      assertThat(stranger.next()).isEqualTo("OK");
      assertThat(watcher.next()).isEqualTo("OK");
    }
  }
}
