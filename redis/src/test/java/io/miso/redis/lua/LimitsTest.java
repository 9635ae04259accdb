package io.miso.redis.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LimitsTest {

  private static final String BIG = "local function big() return string.rep('x', 200000) end ";

  private final TestLua lua = new TestLua();

  private void assertExceeds(LimitExceededException.Limit limit, String source) {
    assertStops(limit, source);
    assertThat(lua.run("return #string.rep('x', 500000)")).isEqualTo("500000");
  }

  private void assertStops(LimitExceededException.Limit limit, String source) {
    Duration time = Duration.ofSeconds(limit == LimitExceededException.Limit.TIME ? 1 : 300);
    assertThatThrownBy(() -> lua.runWithin(time, "pcall(function() " + source + " end)"))
        .isInstanceOfSatisfying(
            LimitExceededException.class, e -> assertThat(e.limit()).isEqualTo(limit));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "while true do end",
        "while true do pcall(function() while true do end end) end",
        "local function f() return f() end f()",
        "coroutine.wrap(function() while true do end end)()",
        "string.find(string.rep('a', 100), string.rep('a*', 20) .. 'b')",
        "string.find(string.rep('a', 200000), string.rep('a', 100000) .. 'b', 1, true)",
        "string.find(string.rep('(', 200000), '%b()')",
        "table.insert({}, -2^31, 1)"
      })
  void endlessWork_exceedsTheTimeLimit(String source) {
    assertExceeds(LimitExceededException.Limit.TIME, source);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "string.rep('x', 2^31)",
        "local s = 'x' while true do s = s .. s end",
        "local t = {} for i = 1, 1e9 do t[i] = i end",
        "local t = {} for i = 1, 1e9 do t[-i] = i end",
        "local f while true do local g = f f = function() return g end end",
        "local function f(...) return f(1, unpack({...})), f end f(string.rep('x', 7000):byte(1, -1))",
        BIG + "local function f() return {big(), f()} end f()",
        BIG
            + "local s = big() local function f() s:gsub('.(.+)', function(c) c = nil f() end) end f()",
        BIG
            + "local s, t = big(), {} for i = 1, 99 do t[i] = select(2, coroutine.resume(coroutine.create(function() assert(false, s) end))) end",
        BIG + "local s = big() s:gsub('.', s)",
        BIG
            + "local p = '[' .. big() .. ']\\0' local function f(n) if n > 0 then string.gsub('x', p, function() f(n - 1) end) end end f(20)",
        BIG + "local s = big() load(function() return s end)",
        "cjson.decode('[' .. string.rep('{},', 100000) .. '1]')",
        "loadstring(string.rep('a=1 ', 100000))"
      })
  void liveData_exceedsTheMemoryLimit(String source) {
    assertExceeds(LimitExceededException.Limit.MEMORY, source);
  }

  /** The output grows by about a byte per table, so a low limit saves seconds. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "local t = {} for i = 1, 15 do t = {t, t, t, t} end cmsgpack.pack(t)",
        "local t = {} for i = 1, 50 do t = {t, t} end cjson.encode(t)"
      })
  void encodingOfSharedTables_exceedsTheMemoryLimit(String source) {
    lua.vm().meter().setMaxBytes(200_000);

    assertStops(LimitExceededException.Limit.MEMORY, source);
    assertThat(lua.run("return #string.rep('x', 50000)")).isEqualTo("50000");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local function f() f() end f()",
        "local function f() pcall(f) end f()",
        "local function f() coroutine.wrap(f)() end f()",
        "return setmetatable({}, {__index = function(t, k) return t[k] end}).x",
        "loadstring('return ' .. string.rep('(', 1000))",
        "loadstring(string.rep('do ', 1000))",
        "string.find(string.rep('a', 1000), string.rep('a?', 1000))",
        "cjson.decode_max_depth(1e6) cjson.decode(string.rep('[', 5000))",
        "cjson.encode_max_depth(1e6) local t = {} t[1] = t cjson.encode(t)",
        "cmsgpack.unpack(string.rep('\\145', 5000))"
      })
  void nesting_exceedsTheDepthLimit(String source) {
    assertExceeds(LimitExceededException.Limit.DEPTH, source);
  }

  @Test
  void garbage_doesNotCountAsMemory() {
    assertThat(lua.run(BIG + "local s for i = 1, 200 do s = big() end return #s"))
        .isEqualTo("200000");
  }

  @Test
  void deepestNestingOfAllKindsTogether_fitsTheJavaStack() {
    String source = """
        local function f(n)
          if n > 0 then
            return (string.gsub('x', '.', function() return f(n - 1) end))
          end
          assert(loadstring('return ' .. string.rep('{', 195) .. string.rep('}', 195)))
          return #cjson.encode(cjson.decode(string.rep('[', 1000) .. string.rep(']', 1000)))
        end
        return f(198)
        """;

    assertThat(lua.run(source)).isEqualTo("2000");
  }

  @Test
  void exceptionOfTheHost_passesThroughProtectedCalls() {
    lua.vm().globals().function("host", args -> {
      throw new IllegalStateException("not ready");
    });

    assertThatThrownBy(
            () -> lua.run(
                "xpcall(function() coroutine.resume(coroutine.create(function() pcall(host) end)) end, tostring)"))
        .hasMessage("not ready");
    assertThat(lua.run("return coroutine.running()")).isEqualTo("nil");
  }
}
