package io.miso.redis.lua;

import org.junit.jupiter.api.Test;

/** The expected results are those of Valkey 8. */
final class LanguageTest {

  @Test
  void numbers_areDoublesWithFourteenDigits() {
    TestLua.check("""
        return 1798317219.5329, 1/3, 1e15, 2^53, 100, 1e-5 ==> 1798317219.5329,0.33333333333333,1e+15,9.007199254741e+15,100,1e-05
        return 1/0, -1/0, 0/0 == 0/0, 0x1F, .5e1 ==> inf,-inf,false,31,5
        return -7 % 3, 7 % -3, 5.5 % 2, -2^2, 2^3^2 ==> 2,-2,1.5,-4,512
        return '10' + ' 0x10 ', 1 .. 2, 1 == '1' ==> 26,12,false
        """);
  }

  @Test
  void strings_areBytes() {
    TestLua.check("""
        return #'\\0\\255\\n', '\\65\\066', [==[a]]b]==] --[[ comment ]] ==> 3,AB,a]]b
        return 'a' < 'b', 'Z' < 'a', '\\200' > 'z', '' < 'a' ==> true,true,true,true
        """);
  }

  @Test
  void valueLists_areAdjusted() {
    TestLua.check("""
        local function f() return 1, 2 end return f(), f() ==> 1,1,2
        local function f() return 1, 2 end return (f()), #{f(), f()}, #{f(), nil} ==> 1,3,1
        local a, b, c = 1 local d = 2, 3 return a, b, c, d ==> 1,nil,nil,2
        local t, i = {}, 1 i, t[i] = 2, 'x' return i, t[1], t[2] ==> 2,x,nil
        local function f(a, ...) return select('#', ...), ... end return f(1, nil, 3) ==> 2,nil,3
        local function f(...) return arg.n, arg[2] end return f('a', 'b') ==> 2,b
        return nil and 1, false or 2, 1 and 2 or 3, not nil ==> nil,2,2,true
        """);
  }

  @Test
  void closures_shareVariablesButNotIterations() {
    TestLua.check("""
        local n = 0 local function up() n = n + 1 end up() up() return n ==> 2
        local f = {} for i = 1, 3 do f[i] = function() return i end end return f[1](), f[3]() ==> 1,3
        local f, i = {}, 0 repeat i = i + 1 local j = i f[i] = function() return j end until j == 2 return f[1](), f[2]() ==> 1,2
        local x = 1 local function a() return function() x = x * 2 return x end end return a()(), a()() ==> 2,4
        """);
  }

  @Test
  void loops_endAndBreak() {
    TestLua.check("""
        local s = '' for i = 3, 1, -1 do s = s .. i i = 0 end return s ==> 321
        local n = 0 while true do local a = 1 n = n + a if n > 2 then local b break end end local c = 9 return n, c ==> 3,9
        local t = {1, 2, a = 3, b = 4} local s = 0 for k, v in pairs(t) do s = s + v t[k] = nil end return s, next(t) ==> 10,nil
        local t = {} t[3] = 1 t[2] = 1 t[1] = 1 t[1.5] = 1 return #t, #{1, nil, 3} ==> 3,3
        """);
  }

  @Test
  void metamethods_apply() {
    TestLua.check("""
        local t = setmetatable({}, {__index = function(_, k) return k .. '!' end}) return t.a, rawget(t, 'a') ==> a!,nil
        local u = {} local t = setmetatable({}, {__newindex = u}) t.a = 1 return t.a, u.a ==> nil,1
        local t = setmetatable({}, {__call = function(_, x) return x end, __add = function() return 7 end}) return t(5), 1 + t ==> 5,7
        local t = setmetatable({}, {__concat = function(_, b) return b end}) return 'a' .. t .. 'b' .. 'c' ==> abc
        local m = {__eq = function() return 1 end, __lt = function() end} local a, b = setmetatable({}, m), setmetatable({}, m) return a == b, a < b, a <= b ==> true,false,true
        local o = {n = 1} function o:add(x) return self.n + x end return o:add(2), ('x'):rep(2) ==> 3,xx
        """);
  }

  @Test
  void errors_nameTheVariableAndThePosition() {
    TestLua.check("""
        local a return a.b ==> !t:1: attempt to index local 'a' (a nil value)
        local t = {} t.f() ==> !t:1: attempt to call field 'f' (a nil value)
        local s = 'x' return (function() return 1 + s end)() ==> !t:1: attempt to perform arithmetic on upvalue 's' (a string value)
        local t = {} return 'a' .. t .. 'b' ==> !t:1: attempt to concatenate local 't' (a table value)
        return 1 < 'x' ==> !t:1: attempt to compare number with string
        local t = {} t[nil] = 1 ==> !t:1: table index is nil
        return ('x'):rep() ==> !t:1: bad argument #1 to 'rep' (number expected, got no value)
        error('x', 0) ==> !x
        loadstring('local function f() error("x", 2) end\\n\\nf()', '=c')() ==> !c:3: x
        return xpcall(function() error({n = 1}) end, function(e) return e.n end) ==> false,1
        """);
  }

  @Test
  void syntaxErrors_nameTheToken() {
    TestLua.check("""
        x x ==> !t:1: '=' expected near 'x'
        if true then ==> !t:1: 'end' expected near '<eof>'
        return 1 return 2 ==> !t:1: '<eof>' expected near 'return'
        break ==> !t:1: no loop to break near '<eof>'
        return 1x ==> !t:1: malformed number near '1x'
        return function() return ... end ==> !t:1: cannot use '...' outside a vararg function near '...'
        """);
  }

  @Test
  void tailCallsAndDeepRecursion_needNoJavaStack() {
    TestLua.check("""
        local function f(n) if n == 0 then return 'done' end return f(n - 1) end return f(30000) ==> done
        local function f(n) return n == 0 and 0 or 1 + f(n - 1) end return f(5000) ==> 5000
        """);
  }

  @Test
  void coroutines_exchangeValues() {
    TestLua.check("""
        local f = coroutine.wrap(function(a) return 2 * coroutine.yield(a + 1) end) return f(1), f(10) ==> 2,20
        local c = coroutine.create(function() error('x') end) local _, e = coroutine.resume(c) return e, coroutine.status(c), coroutine.resume(c) ==> t:1: x,dead,false,cannot resume dead coroutine
        return coroutine.wrap(function() return pcall(coroutine.yield) end)() ==> false,attempt to yield across metamethod/C-call boundary
        """);
  }
}
