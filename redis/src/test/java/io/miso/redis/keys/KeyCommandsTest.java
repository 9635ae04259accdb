package io.miso.redis.keys;

import io.miso.redis.Transcript;
import org.junit.jupiter.api.Test;

/** Keys and databases on one node. */
class KeyCommandsTest {

  @Test
  void expire_obeysItsConditions() {
    Transcript.check("""
        EXPIRE k 100 => 0
        SET k v => OK
        EXPIREAT k 4000000000 XX => 0
        EXPIREAT k 4000000000 GT => 0
        EXPIREAT k 4000000000 LT => 1
        EXPIREAT k 5000000000 NX => 0
        EXPIREAT k 5000000000 GT => 1
        EXPIRETIME k => 5000000000
        EXPIRE k 1 GT LT => ERR GT and LT options at the same time are not compatible
        EXPIRE k 9223372036854775807 => ERR invalid expire time in 'expire' command
        PERSIST k => 1
        PERSIST k => 0
        PEXPIRE k -1 => 1
        TTL k => -2
        """);
  }

  @Test
  void rename_movesEveryTypeWithItsTtl() {
    Transcript.check("""
        INCR a => 1
        EXPIREAT a 4000000000 => 1
        SADD b x => 1
        RENAME a b => OK
        GET b => 1
        EXPIRETIME b => 4000000000
        EXISTS a b b => 2
        RENAME a b => ERR no such key
        HSET a f v => 1
        RENAMENX a b => 0
        RENAME a b => OK
        HGETALL b => [f, v]
        TTL b => -1
        RPUSH a x y => 2
        RENAME a b => OK
        LRANGE b 0 -1 => [x, y]
        ZADD a 1.5 m => 1
        RENAME a b => OK
        ZSCORE b m => 1.5
        XADD a 1-1 f v => 1-1
        RENAME a b => OK
        XRANGE b - + => [[1-1, [f, v]]]
        PFADD a x y => 1
        RENAME a b => OK
        PFCOUNT b => 2
        TYPE b => string
        GETRANGE b 0 3 => HYLL
        """);
  }

  @Test
  void copyMoveAndSwap_crossDatabases() {
    Transcript.check("""
        SADD s x => 1
        COPY s s => ERR source and destination objects are the same
        COPY s s DB 1 => 1
        COPY s t DB 16 => ERR DB index is out of range
        MOVE s 1 => 0
        SET k v => OK
        MOVE k 1 => 1
        SWAPDB 0 1 => OK
        DBSIZE => 2
        GET k => v
        FLUSHDB => OK
        SELECT 1 => OK
        KEYS * => [s]
        RANDOMKEY => s
        FLUSHALL ASYNC => OK
        RANDOMKEY => nil
        """);
  }

  @Test
  void sort_followsPatterns() {
    Transcript.check("""
        RPUSH l 3 10 2 => 3
        SORT l => [2, 3, 10]
        SORT_RO l ALPHA DESC LIMIT 0 2 => [3, 2]
        MSET w3 1 w10 2 w2 3 => OK
        HSET h2 f two => 1
        SORT l BY w* GET # GET h*->f => [3, nil, 10, nil, 2, two]
        SORT l BY none DESC => [2, 10, 3]
        SORT l GET h*->f STORE out => 3
        LRANGE out 0 -1 => [two, , ]
        SORT_RO l STORE out => ERR syntax error
        RPUSH l x => 4
        SORT l => ERR One or more scores can't be converted into double
        """);
  }

  @Test
  void object_reportsTheEncodingOfRedis() {
    Transcript.check("""
        SET k 1 => OK
        OBJECT ENCODING k => int
        SADD s 1 => 1
        OBJECT ENCODING s => intset
        HSET h a b => 1
        OBJECT ENCODING h => listpack
        OBJECT REFCOUNT h => 1
        OBJECT IDLETIME absent => nil
        """);
  }
}
