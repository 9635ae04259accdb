package io.miso.redis.lua.library;

import io.miso.redis.lua.TestLua;
import org.junit.jupiter.api.Test;

/** The expected results are those of Valkey 8. */
final class LibrariesTest {

  @Test
  void baseFunctions_convertAndSelect() {
    TestLua.check("""
        return tonumber('1e1'), tonumber('ff', 16), tonumber('8', 8), tonumber(''), tonumber('1f') ==> 10,255,nil,nil,nil
        return select(-1, 'a', 'b'), unpack({1, 2, 3}, 2) ==> b,2,3
        return unpack({}, 1, 9000) ==> !t:1: too many results to unpack
        return loadstring('return 1 + ...')(2), loadstring('x x') ==> 3,nil,[string "x x"]:1: '=' expected near 'x'
        return setfenv(function() return x end, {x = 4})() ==> 4
        return (loadstring(string.dump(function() end))) ==> nil
        return getmetatable(setmetatable({}, {__metatable = 1})), tostring(setmetatable({}, {__tostring = function() return 'o' end})) ==> 1,o
        """);
  }

  @Test
  void format_followsC() {
    TestLua.check("""
        return string.format('%.3f %.0f %.0f %5.1f|', 1798317219.5329, 0.5, 1.5, -0.25) ==> 1798317219.533 0 2  -0.2|
        return string.format('%d %05d %-4d|%+d %.3d', 2^40, -42, 7, 3.9, 5) ==> 1099511627776 -0042 7   |+3 005
        return string.format('%x %#X %o %c', -1, 255, 8, 65) ==> ffffffffffffffff 0XFF 10 A
        return string.format('%g %g %#g %e %.17g', 1e6, 1e-4, 1, 12345.678, 0.1) ==> 1e+06 0.0001 1.00000 1.234568e+04 0.10000000000000001
        return string.format('%5s %.2s %q %%', 'a', 'xyz', 'a"\\0') ==>     a xy "a\\"\\000" %
        return string.format('%y', 1) ==> !t:1: invalid option '%y' to 'format'
        """);
  }

  @Test
  void patterns_matchAndReplace() {
    TestLua.check("""
        return ('key:12:x'):match('^(%a+):(%d+)()') ==> key,12,7
        return ('a.b'):find('.', 1, true), ('abc'):find('b', -1), ('abc'):find('(b)c') ==> 2,nil,2,3,b
        return ('f(a(b))c'):match('%b()'), ('<a><b>'):match('<.->'), ('xaax'):match('(a)%1') ==> (a(b)),<a>,a
        return ('the cat'):gsub('%f[%w]%w', string.upper) ==> The Cat,2
        return ('abc'):gsub('', '-') ==> -a-b-c-,4
        return ('a b'):gsub('%w', {a = 1}), ('aaa'):gsub('^a', '%0%0') ==> 1 b,aaaa,1
        local s = '' for k, v in ('a=1,b=2'):gmatch('([^,=]+)=(%d)') do s = s .. v .. k end return s ==> 1a2b
        return ('a'):find('[a') ==> !t:1: malformed pattern (missing ']')
        return ('hello'):sub(-3, -2), ('hello'):sub(0), ('a\\200'):upper():byte(1, -1) ==> ll,hello,65,200
        """);
  }

  @Test
  void tables_areEditedAndSorted() {
    TestLua.check("""
        local t = {1, 3} table.insert(t, 2, 2) table.insert(t, 4) return table.remove(t, 1), table.concat(t, '-') ==> 1,2-3-4
        local t = {5, 2, 9, 1, 7, 3} table.sort(t, function(a, b) return a > b end) return unpack(t) ==> 9,7,5,3,2,1
        table.sort({1, 2, 3, 4, 5}, function() return true end) ==> !t:1: invalid order function for sorting
        return table.maxn({[7] = 1}), table.foreachi({4, 5}, function(i, v) return v end) ==> 7,4
        """);
  }

  @Test
  void mathAndBits_computeLikeC() {
    TestLua.check("""
        return math.fmod(-7, 3), math.max(1, 3, 2), math.ldexp(1, 4), math.frexp(8) ==> -1,3,16,0.5,4
        math.randomseed(1) return math.random(1000), math.random(1000), math.random() ==> 42,455,0.83481721851733
        return bit.tobit(2^32 + 5), bit.rshift(-1, 28), bit.bxor(1, 3, 7), bit.tohex(255, -4) ==> 5,15,5,00FF
        """);
  }

  @Test
  void json_followsCjson() {
    TestLua.check("""
        return cjson.encode({1, {a = '/\\1'}, {}, cjson.null, 0.1, 1e15}) ==> [1,{"a":"\\/\\u0001"},{},null,0.1,1e+15]
        return cjson.encode({[3] = true}) ==> [null,null,true]
        return cjson.encode({[20] = 1}) ==> !t:1: Cannot serialise table: excessively sparse array
        return cjson.encode(1/0) ==> !t:1: Cannot serialise number: must not be NaN or Inf
        return cjson.decode('"\\\\ud83d\\\\ude00"'):byte(1, -1) ==> 240,159,152,128
        return cjson.decode('[1,]') ==> !t:1: Expected value but found T_ARR_END at character 4
        local json = cjson.new() json.encode_max_depth(1) return cjson.encode({{1}}), (pcall(json.encode, {{1}})) ==> [[1]],false
        """);
  }

  @Test
  void messagePackAndStruct_produceTheirBytes() {
    TestLua.check("""
        return cmsgpack.pack({1, -33, 256, 'a'}, {a = true}):byte(1, -1) ==> 148,1,208,223,205,1,0,161,97,129,161,97,195
        return cmsgpack.pack(1.5):byte(), cmsgpack.pack(0.1):byte(), cmsgpack.pack(-2^40):byte() ==> 202,203,211
        return cmsgpack.unpack_one('\\1\\2\\3', 1) ==> 2,2
        return cmsgpack.unpack('\\146\\1') ==> !t:1: Missing bytes in input.
        return struct.pack('>Hi3<h', 258, -2, 1):byte(1, -1) ==> 1,2,255,255,254,1,0
        return struct.unpack('Bc0s', '\\2abcd\\0') ==> ab,cd,7
        return struct.size('!4bi'), struct.size('bd') ==> 8,9
        """);
  }
}
