package io.miso.redis.lua.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.Seeds;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.TestLua;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** {@link TestLua#run} lets every exception through that is not a Lua error, so a case with arbitrary input fails on any fault in a parser. */
final class ParserPropertiesTest {

  private static final String SAME = """
      local function same(a, b)
        if type(a) ~= 'table' or type(b) ~= 'table' then return a == b end
        for k, v in pairs(a) do if not same(v, b[k]) then return false end end
        for k in pairs(b) do if a[k] == nil then return false end end
        return true
      end
      """;

  private final TestLua lua = new TestLua();

  private static String anyOf(Random random, String words, int max) {
    String[] choices = words.split(" ", -1);
    return random
        .ints(random.nextInt(max + 1), 0, choices.length)
        .mapToObj(i -> choices[i].replace('_', ' '))
        .collect(Collectors.joining());
  }

  private static String anyBytes(Random random) {
    byte[] bytes = new byte[random.nextInt(1 + random.nextInt(300))];
    random.nextBytes(bytes);
    return Lua.string(bytes);
  }

  /** Returns a value that JSON can represent exactly. */
  private Object anyValue(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 4 : 6)) {
      case 0 -> random.nextBoolean();
      case 1 -> (double) (random.nextLong() >> (20 + random.nextInt(44)));
      case 2 -> random.nextInt() / 1000.0;
      case 3 -> anyBytes(random);
      default -> anyTable(random, depth);
    };
  }

  private LuaTable anyTable(Random random, int depth) {
    LuaTable table = lua.vm().newTable();
    boolean isArray = random.nextBoolean();
    int size = random.nextInt(20);
    for (int i = 1; i <= size; i++) {
      table.put(isArray ? Double.valueOf(i) : anyBytes(random), anyValue(random, depth - 1));
    }
    return table;
  }

  @Test
  void anyTokens_compileOrGiveASyntaxError() {
    String tokens =
        "local_ a_ b_ = , ( ) { } [ ] [[ ]] . : .. ... function_ end_ if_ then_ else_ for_ in_ do_ repeat_ until_ return_ break_ 1_ 'x' \" \\ -- - # and_ \n ;";
    Seeds.forAll(random -> {
      assertThat(lua.run(
              "local f, e = loadstring(..., '=c') return f and 'ok' or e",
              anyOf(random, tokens, 10)))
          .matches("(?s)ok|c:\\d+: .* near .*");
    });
  }

  @Test
  void arithmetic_followsPrecedence() {
    Seeds.forAll(random -> {
      StringBuilder source = new StringBuilder("return 0");
      long sum = 0;
      for (int term = random.nextInt(8); term > 0; term--) {
        int[] factors = random.ints(1 + random.nextInt(3), -9, 10).toArray();
        boolean subtracts = random.nextBoolean();
        source
            .append(subtracts ? " - " : " + ")
            .append(Arrays.stream(factors)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(" * ")));
        sum += (subtracts ? -1L : 1L) * Arrays.stream(factors).reduce(1, (x, y) -> x * y);
      }
      assertThat(lua.run(source.toString())).isEqualTo(Long.toString(sum));
    });
  }

  @Test
  void quotedStringsAndNumbers_compileToThemselves() {
    Seeds.forAll(random -> assertThat(lua.run(
            "local s, n = ... local t, m = loadstring(('return %q, %.17g'):format(s, n))() return s == t, n == m",
            anyBytes(random), Math.scalb(random.nextGaussian(), random.nextInt(-1060, 1000))))
        .isEqualTo("true,true"));
  }

  @Test
  void anyPattern_matchesOrGivesAnError() {
    Seeds.forAll(random -> assertThat(lua.run(
            "local s, p = ... local ok, r = pcall(string.gsub, s, p, '%0') return not ok or r == s",
            anyOf(random, "a b ( ) 1 \0", 12),
            anyOf(random, "a . % %b %f %1 %d [ ] ^ $ ( ) * + - ?", 8)))
        .isEqualTo("true"));
  }

  @Test
  void jsonAndMessagePack_decodeWhatTheyEncode() {
    Seeds.forAll(random -> assertThat(lua.run(
            SAME
                + "local v = ... return same(v, cjson.decode(cjson.encode(v))), same(v, cmsgpack.unpack(cmsgpack.pack(v)))",
            anyValue(random, 2)))
        .isEqualTo("true,true"));
  }

  @Test
  void anyJson_decodesOrNamesThePosition() {
    Seeds.forAll(random -> assertThat(lua.run(
            "cjson.decode(...) return 'ok'",
            anyOf(random, "{ } [ ] , : \" \"a\" \\ \\u \\ud83d 00e9 1 - . e true nul _", 10)))
        .matches("ok|!t:1: Expected .* at character \\d+"));
  }

  @Test
  void anyMessagePack_decodesOrGivesAnError() {
    Seeds.forAll(random -> assertThat(lua.run("cmsgpack.unpack(...) return 'ok'", anyBytes(random)))
        .matches("ok|!t:1: (Missing bytes|Bad data format|table index).*"));
  }

  @Test
  void struct_unpacksWhatItPacks() {
    Seeds.forAll(random -> {
      int size = 1 + random.nextInt(6);
      String format = anyOf(random, "< > !2 !8 x", 3) + "i" + size + "dI2c0";
      assertThat(lua.run(
              "local f, i, d, s = ... local j, e, t = struct.unpack(f, struct.pack(f, i, d, #s, s)) return i == j, d == e, s == t",
              format,
              (double) (random.nextLong() >> (Long.SIZE - size * Byte.SIZE)),
              random.nextGaussian(),
              anyBytes(random)))
          .isEqualTo("true,true,true");
    });
  }

  @Test
  void anyStructFormat_unpacksOrGivesAnError() {
    Seeds.forAll(random -> assertThat(lua.run(
            "struct.unpack(...) return 'ok'",
            anyOf(random, "< > ! b H i I l d f x s c c0 0 3 99 2147483647", 6),
            anyBytes(random)))
        .matches("ok|!t:1: .*"));
  }
}
