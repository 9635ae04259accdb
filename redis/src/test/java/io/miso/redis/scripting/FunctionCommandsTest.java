package io.miso.redis.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.settings.ClientMemory;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FunctionCommandsTest {

  private final TestClient redis = TestClient.isolated();

  /** The first compilation of a JVM loads classes, which can exceed the time limit of {@code FUNCTION LOAD}. */
  @BeforeAll
  static void compileOnce() {
    try (TestClient client = TestClient.isolated()) {
      client.call("EVAL", "return 1", "0");
    }
  }

  @AfterEach
  void disconnect() {
    redis.close();
  }

  private static String library(String name, String function, String body) {
    return "#!lua name=" + name + "\nlocal state = {}\nredis.register_function('" + function
        + "', function(keys, args) " + body + " end)";
  }

  private String load(String source) {
    return redis.call("FUNCTION", "LOAD", "REPLACE", source);
  }

  @Test
  void smallLibraryThatGrowsSlowly_isResetAtTheLimit() {
    load(library("a", "f", "table.insert(state, string.rep('x', 500000) .. #state) return #state"));
    long calls = 2 * ScriptLimits.standard(ClientMemory::new).retainedBytes() / 500_000;

    String reply = "";
    for (int call = 0; call < calls && !reply.startsWith("ERR"); call++) {
      reply = redis.call("FCALL f 0");
    }

    assertThat(reply).contains("their local variables were reset");
    assertThat(redis.call("FCALL f 0")).isEqualTo("1");
  }

  @Test
  void function_keepsItsVariablesBetweenCalls() {
    assertThat(load(library("a", "f", "table.insert(state, keys[1] .. args[1]) return state")))
        .isEqualTo("a");
    redis.call("FCALL f 1 k 1");
    load(library("b", "g", ""));

    assertThat(redis.call("FCALL F 1 k 2")).isEqualTo("[k1, k2]");
  }

  @Test
  void failedLoad_changesNothing() {
    load(library("a", "f", "return 1"));

    assertThat(load(library("a", "f", "return return")))
        .startsWith("ERR Error compiling function: user_function:3:");
    assertThat(load(library("b", "f", "return 2"))).isEqualTo("ERR Function f already exists");
    assertThat(load("#!lua name=a\nredis.call('ping')"))
        .contains("nonexistent global variable 'call'");
    assertThat(redis.call("FCALL f 0")).isEqualTo("1");
    assertThat(redis.call("FUNCTION LIST"))
        .isEqualTo(
            "[[library_name, a, engine, LUA, functions, [[name, f, description, nil, flags, []]]]]");
  }

  @Test
  void discardedTransaction_undoesALoad() {
    load(library("a", "f", "return 1"));
    redis.call("MULTI");
    load(library("a", "f", "return string.rep('x', 2^31)"));
    redis.call("FCALL f 0");

    assertThat(redis.call("EXEC")).startsWith("EXECABORT");
    assertThat(redis.call("FCALL f 0")).isEqualTo("1");
  }

  @Test
  void libraryThatKeepsGrowing_isReset() {
    load(library("a", "f", "state[#state + 1] = string.rep('x', args[1]) return #state"));
    String half = Long.toString(ScriptLimits.standard(ClientMemory::new).retainedBytes() / 2);

    assertThat(redis.call("FCALL", "f", "0", half)).isEqualTo("1");
    assertThat(redis.call("FCALL", "f", "0", half)).startsWith("ERR the libraries need more than");
    assertThat(redis.call("FCALL f 0 1")).isEqualTo("1");
  }

  @Test
  void libraries_areSeparateFromKeysAndOtherFunctions() {
    load(library("a", "f", "return 1"));

    assertThat(redis.call("DBSIZE")).isEqualTo("0");
    redis.call("FLUSHALL");
    try (TestClient other = TestClient.isolated()) {
      assertThat(other.call("FCALL f 0")).isEqualTo("ERR Function not found");
      other.call("FUNCTION FLUSH");
    }
    assertThat(redis.call("FCALL f 0")).isEqualTo("1");
  }

  @Test
  void restore_followsItsPolicy() {
    load(library("a", "f", "return 1"));
    String dump = redis.call("FUNCTION DUMP");
    load(library("b", "g", "return 2"));

    assertThat(redis.call("FUNCTION", "RESTORE", dump)).isEqualTo("ERR Library a already exists");
    assertThat(redis.call("FUNCTION", "RESTORE", dump, "REPLACE")).isEqualTo("OK");
    assertThat(redis.call("FCALL g 0")).isEqualTo("2");
    assertThat(redis.call("FUNCTION", "RESTORE", dump, "FLUSH")).isEqualTo("OK");
    assertThat(redis.call("FUNCTION STATS")).contains("libraries_count, 1");
  }

  @Test
  void repeatedRun_appliesOnceAndDrawsTheSameNumbers() {
    // SCAN reads a large database off the event loop, which ends the first run. The library's
    // variable
    // outlives the runs.
    String body = """
        table.insert(state, math.random())
        local writes = redis.call('incr', 'writes')
        assert(pcall(redis.call, 'scan', 0))
        return {writes, #state > 1, state[1] == state[#state]}
        """;
    load(library("a", "f", body));
    redis.call("EVAL", "for i = 1, 1500 do redis.call('set', i, i) end", "0");

    assertThat(redis.call("FCALL f 0")).isEqualTo("[1, 1, 1]");
    assertThat(redis.call("FCALL f 0")).isEqualTo("[2, 1, nil]");
  }

  @Test
  void libraries_surviveARestartAndReachPeers(@TempDir Path directory) {
    try (TestNode node = TestNode.start(TestNode.storage(directory, "async"));
        TestClient client = node.connect()) {
      client.call("FUNCTION", "LOAD", library("a", "f", "return 1"));
    }
    try (TestNode node = TestNode.start(TestNode.storage(directory, "async"));
        TestNode peer = node.startPeer(Map.of());
        TestClient local = node.connect();
        TestClient remote = peer.connect()) {
      assertThat(local.call("FCALL f 0")).isEqualTo("1");
      remote.callUntil("FCALL f 0", "1"::equals);
      remote.call("FUNCTION DELETE a");
      local.callUntil("FCALL f 0", "ERR Function not found"::equals);
    }
  }
}
