package io.miso.redis.scripting;

import io.miso.redis.lua.Lua;
import io.miso.redis.resp.InlineRequests;
import io.miso.redis.resp.ProtocolException;
import io.miso.redis.resp.RedisException;
import java.util.Arrays;
import java.util.List;

/**
 * Source whose first line starts with {@code #!}.
 *
 * @param engine the word after {@code #!}
 * @param options the other words of the line
 * @param body the source from the end of that line on, so that its line numbers stay the same
 */
record Shebang(String engine, List<String> options, String body) {

  static final String PREFIX = "#!";
  private static final int MAX_LINE_BYTES = 64 * 1024;

  /**
   * Parses source that starts with the {@link #PREFIX}.
   *
   * @param error the reply if the line is malformed
   */
  static Shebang parse(String source, String error) {
    int end = source.indexOf('\n');
    if (end < 0 || end > MAX_LINE_BYTES) {
      throw new RedisException(error);
    }
    try {
      List<String> words = Arrays.stream(InlineRequests.split(Lua.bytes(source.substring(0, end))))
          .map(Lua::string)
          .toList();
      return new Shebang(
          words.get(0).substring(PREFIX.length()),
          words.subList(1, words.size()),
          source.substring(end));
    } catch (ProtocolException unbalancedQuotes) {
      throw new RedisException(error);
    }
  }
}
