package io.miso.redis.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.settings.ClientMemory;
import io.miso.redis.TestClient;
import io.miso.redis.resp.Reply;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ScriptCommandsTest {

  private final TestClient redis = TestClient.isolated();

  @AfterEach
  void disconnect() {
    redis.close();
  }

  private String eval(String script) {
    return redis.call("EVAL", script, "0");
  }

  @Test
  void script_getsItsKeysAndArguments() {
    assertThat(redis.call(
            "EVAL",
            "redis.call('set', KEYS[1], ARGV[1] / 4) return server.call('get', KEYS[1])",
            "1",
            "k",
            "1"))
        .isEqualTo("0.25");
    assertThat(redis.call("EVAL", "return 1", "2", "k"))
        .isEqualTo("ERR Number of keys can't be greater than number of args");
  }

  @Test
  void results_becomeReplies() {
    assertThat(eval("return {1.9, 'a', true, false, {ok = 'fine'}, {err = 'E x'}, nil, 2}"))
        .isEqualTo("[1, a, 1, nil, fine, E x]");
    redis.call("HELLO 3");
    assertThat(redis.reply("EVAL", "return {map = {a = {double = 1.5}}}", "0"))
        .isEqualTo(new Reply.Entries(List.of(Reply.text("a"), new Reply.Real(1.5))));
  }

  @Test
  void replies_becomeValuesOfTheScriptsProtocol() {
    redis.call("ZADD z 1.5 m");
    String script =
        "local pair = redis.call('zrange', 'z', 0, 0, 'withscores') return cjson.encode({pair, redis.call('get', 'none')})";

    assertThat(eval(script)).isEqualTo("[[\"m\",\"1.5\"],false]");
    assertThat(eval("redis.setresp(3) " + script)).isEqualTo("[[[\"m\",{\"double\":1.5}]]]");
  }

  @Test
  void jsonSettings_lastForOneScript() {
    String encode = "return cjson.encode(1234.5)";

    assertThat(redis.call("EVAL_RO", "cjson.encode_number_precision(1) " + encode, "0"))
        .isEqualTo("1e+03");
    assertThat(eval(encode)).isEqualTo("1234.5");
  }

  @Test
  void keysOfPendingMissEvents_countAsMemory() {
    redis.call("CONFIG SET notify-keyspace-events Em");

    // The ballast is quick to make. Keys alone would take nearly as long as a script may run.
    long limit = ScriptLimits.standard(ClientMemory::new).memoryBytes();
    String ballast = Long.toString(limit / 8 * 7);
    String script = "local ballast, key = ('b'):rep(ARGV[1]), ('k'):rep(2^20)"
        + " for i = 1, ARGV[2] do redis.call('get', key) end return #ballast";

    assertThat(redis.call("EVAL", script, "0", ballast, "1")).isEqualTo(ballast);
    assertThat(redis.call("EVAL", script, "0", ballast, "300")).contains("bytes of memory");
  }

  @Test
  void error_keepsEarlierWritesAndNamesTheLine() {
    assertThat(eval("redis.call('set', 'k', 'v')\nredis.call('incr', 'k')"))
        .matches(
            "ERR value is not an integer or out of range script: \\w{40}, on @user_script:2\\.");
    assertThat(redis.call("GET k")).isEqualTo("v");
    assertThat(eval("return {pcall(redis.call, 'incr', 'k')}"))
        .isEqualTo("[nil, ERR value is not an integer or out of range]");
    assertThat(eval("error({})")).startsWith("ERR unknown error");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pcall(string.rep, 'x', 2^31)",
        "local function f() f() end pcall(f)",
        "local t = {} t[1] = t return t",
        "local t = {string.rep('x', 1e6)} for i = 1, 30 do t = {t, t} end return t"
      })
  void exceededLimit_discardsTheWrites(String script) {
    assertThat(eval("redis.call('set', 'k', 'v') " + script))
        .containsAnyOf("ERR the script was stopped", "ERR reached lua stack limit");
    assertThat(redis.call("EXISTS k")).isEqualTo("0");
  }

  @Test
  void exceededLimitInMulti_discardsTheTransaction() {
    redis.call("MULTI");
    redis.call("SET k v");
    eval("string.rep('x', 2^31)");

    assertThat(redis.call("EXEC")).startsWith("EXECABORT");
    assertThat(redis.call("EXISTS k")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "x = 1",
        "rawset(_G, 'x', 1)",
        "string.len = nil",
        "table.insert(redis, 1)",
        "setmetatable(_G, nil)",
        "getmetatable('').__index = {}",
        "getfenv(0).x = 1"
      })
  void sharedTables_areReadOnly(String script) {
    assertThat(eval(script)).contains("Attempt to modify a readonly table");
  }

  @ParameterizedTest
  @ValueSource(strings = {"io", "require", "dofile", "loadfile", "debug", "print"})
  void accessToTheHost_doesNotExist(String name) {
    assertThat(eval("return " + name)).contains("nonexistent global variable '" + name + "'");
  }

  @Test
  void readOnlyScript_cannotWrite() {
    String write = "return redis.call('set', 'k', 'v')";

    assertThat(redis.call("EVAL_RO", write, "0")).startsWith("ERR Write commands are not allowed");
    assertThat(eval("#!lua flags=no-writes\n" + write))
        .startsWith("ERR Write commands are not allowed");
    assertThat(redis.call("EVAL_RO", "#!lua\nreturn 1", "0"))
        .startsWith("ERR Can not execute a script with write flag");
    assertThat(eval("#!lua flags=x\n")).isEqualTo("ERR Unexpected flag in script shebang: x");
  }

  @Test
  void cache_belongsToOneFunction() {
    String sha = redis.call("SCRIPT", "LOAD", "return 7");

    try (TestClient other = TestClient.isolated()) {
      assertThat(other.call("EVALSHA", sha, "0")).startsWith("NOSCRIPT");
      other.call("SCRIPT FLUSH");
    }
    assertThat(redis.call("EVALSHA", sha, "0")).isEqualTo("7");
    redis.call("SCRIPT FLUSH");
    assertThat(redis.call("SCRIPT", "EXISTS", sha)).isEqualTo("[0]");
  }

  @Test
  void flushInMulti_keepsLaterLoads() {
    redis.call("SCRIPT", "LOAD", "return 1");
    redis.call("MULTI");
    redis.call("SCRIPT FLUSH");
    redis.call("SCRIPT", "LOAD", "return 2");
    redis.call("EXEC");

    assertThat(redis.call("INFO memory")).contains("number_of_cached_scripts:1\r");
  }
}
