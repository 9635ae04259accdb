package io.miso.redis.strings;

import io.miso.redis.Transcript;
import org.junit.jupiter.api.Test;

/** Strings, counters and bitmaps on one node. */
class StringCommandsTest {

  @Test
  void set_obeysItsConditions() {
    Transcript.check("""
        SET k 1 XX => nil
        SET k 1 NX => OK
        SET k 2 NX GET => 1
        SET k 3 XX GET => 1
        SET k 4 NX XX => ERR syntax error
        SETNX k 5 => 0
        GETSET k 6 => 3
        GETDEL k => 6
        GET k => nil
        MSET a 1 b 2 => OK
        MSETNX b 3 c 4 => 0
        MGET a b c a => [1, 2, nil, 1]
        MSET a 1 b => ERR wrong number of arguments for 'mset' command
        """);
  }

  @Test
  void set_clearsTheTtl_unlessItKeepsIt() {
    Transcript.check("""
        SET k 1 EXAT 4000000000 => OK
        SET k 2 KEEPTTL => OK
        APPEND k 0 => 2
        INCR k => 21
        EXPIRETIME k => 4000000000
        SET k 3 => OK
        TTL k => -1
        GETEX k PXAT 4000000000001 => 3
        PEXPIRETIME k => 4000000000001
        GETEX k PERSIST => 3
        TTL k => -1
        SET k 4 EX 0 => ERR invalid expire time in 'set' command
        SETEX k 9223372036854775807 v => ERR invalid expire time in 'setex' command
        SET k 5 EXAT 1 => OK
        EXISTS k => 0
        """);
  }

  @Test
  void set_replacesAnotherType_butNotWithGet() {
    Transcript.check("""
        SADD k a => 1
        GET k => WRONGTYPE Operation against a key holding the wrong kind of value
        SET k v GET => WRONGTYPE Operation against a key holding the wrong kind of value
        MGET k => [nil]
        SET k v => OK
        TYPE k => string
        """);
  }

  @Test
  void increments_checkTheValueAndTheRange() {
    Transcript.check("""
        INCR k => 1
        DECRBY k 11 => -10
        SET k 9223372036854775806 => OK
        INCR k => 9223372036854775807
        INCR k => ERR increment or decrement would overflow
        DECRBY k -9223372036854775808 => ERR decrement would overflow
        SET k 01 => OK
        INCR k => ERR value is not an integer or out of range
        DECRBY zero 0 => 0
        GET zero => 0
        """);
  }

  @Test
  void floatIncrements_roundLikeLongDouble() {
    Transcript.check("""
        INCRBYFLOAT k 0.1 => 0.1
        INCRBYFLOAT k 0.2 => 0.3
        INCRBYFLOAT k 1000.3 => 1000.59999999999999998
        GET k => 1000.59999999999999998
        INCRBYFLOAT big 1e30 => 1000000000000000000024696061952
        INCRBYFLOAT big 1 => 1000000000000000000024696061952
        SET k 0x10 => OK
        INCRBYFLOAT k 1.5 => 17.5
        INCRBYFLOAT k 0.5 => 18
        INCR k => 19
        INCRBYFLOAT k inf => ERR increment would produce NaN or Infinity
        INCRBYFLOAT k 1e999999999 => ERR value is not a valid float
        INCRBYFLOAT k " 1" => ERR value is not a valid float
        """);
  }

  @Test
  void ranges_countFromEitherEnd() {
    Transcript.check("""
        SET k hello => OK
        GETRANGE k 1 -2 => ell
        SUBSTR k -100 100 => hello
        SETRANGE k 3 ping => 7
        STRLEN k => 7
        GET k => helping
        SETRANGE k -1 x => ERR offset is out of range
        SETRANGE absent 5 "" => 0
        EXISTS absent => 0
        """);
  }

  @Test
  void lcs_returnsTheSubsequenceOrItsRuns() {
    Transcript.check("""
        MSET a ohmytext b mynewtext => OK
        LCS a b => mytext
        LCS a b LEN => 6
        LCS a b IDX => [matches, [[[4, 7], [5, 8]], [[2, 3], [0, 1]]], len, 6]
        LCS a b IDX MINMATCHLEN 4 WITHMATCHLEN => [matches, [[[4, 7], [5, 8], 4]], len, 6]
        LCS a b IDX LEN => ERR If you want both the length and indexes, please just use IDX.
        """);
  }

  @Test
  void bits_areCountedAndFound() {
    Transcript.check("""
        SETBIT k 9 1 => 0
        SETBIT k 9 1 => 1
        SETBIT k 23 1 => 0
        GETBIT k 1000 => 0
        BITCOUNT k => 2
        BITCOUNT k 10 -1 BIT => 1
        BITPOS k 1 2 => 23
        SET ones "\\xff" => OK
        BITPOS ones 0 => 8
        BITPOS ones 0 0 -1 => -1
        BITOP AND r k ones => 3
        BITCOUNT r => 0
        BITOP XOR r k ones ones k k => 3
        BITCOUNT r => 2
        BITOP NOT r k => 3
        BITCOUNT r => 22
        BITOP OR r absent => 0
        EXISTS r => 0
        """);
  }

  @Test
  void bitfield_handlesOverflowAsAsked() {
    Transcript.check("""
        BITFIELD k SET u4 #1 15 INCRBY u4 4 2 GET u8 0 => [0, 1, 1]
        BITFIELD k OVERFLOW SAT INCRBY i4 4 100 SET u4 0 -1 OVERFLOW FAIL INCRBY u4 0 1 => [7, 0, nil]
        BITFIELD w SET i64 0 9223372036854775807 OVERFLOW SAT INCRBY i64 0 1 => [0, 9223372036854775807]
        BITFIELD_RO k GET i8 0 => [-9]
        BITFIELD_RO k SET u1 0 1 => ERR BITFIELD_RO only supports the GET subcommand
        BITFIELD k GET u64 0 => ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.
        """);
  }

  @Test
  void oversizedResults_areRefused() {
    Transcript.check("""
        SETRANGE k 500000000 x => ERR string exceeds maximum allowed size (miso.limits.value-bytes)
        SETBIT k 4000000000 1 => ERR string exceeds maximum allowed size (miso.limits.value-bytes)
        BITFIELD k SET u8 4000000000 1 => ERR string exceeds maximum allowed size (miso.limits.value-bytes)
        EXISTS k => 0
        SETRANGE k 6000 x => 6001
        LCS k k => ERR strings too long for LCS, the product of their lengths must be at most 33554432
        """);
  }
}
