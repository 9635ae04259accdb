package io.miso.redis.scripting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.redis.lua.TestLua;
import io.miso.redis.resp.RedisException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ScriptCacheTest {

  private static Script script(int number) {
    TestLua lua = new TestLua();
    lua.vm().meter().start(ScriptLimits.RUN_TIME);
    return Script.compile("sha" + number, "return " + number, lua.vm().meter());
  }

  @Test
  void evaluatedScripts_areEvictedLeastRecentlyUsedFirst() {
    ScriptCache cache = new ScriptCache(Long.MAX_VALUE);
    cache.put(script(-1), true);
    IntStream.range(0, ScriptCache.MAX_EVALUATED)
        .forEach(number -> cache.put(script(number), false));
    assertThat(cache.get("sha0")).isNotNull();

    cache.put(script(ScriptCache.MAX_EVALUATED), false);

    assertThat(cache.get("sha1")).isNull();
    assertThat(cache.get("sha0")).isNotNull();
    assertThat(cache.get("sha-1")).isNotNull();
  }

  @Test
  void loadedScripts_stayWithinTheMemoryLimit() {
    ScriptCache cache = new ScriptCache(5000);

    IntStream.range(0, 50).forEach(number -> cache.put(script(number), true));

    assertThat(cache.bytes()).isBetween(4000L, 5000L);
    assertThat(cache.get("sha49")).isNotNull();
    assertThatThrownBy(() -> new ScriptCache(10).put(script(0), true))
        .isInstanceOf(RedisException.class);
  }
}
