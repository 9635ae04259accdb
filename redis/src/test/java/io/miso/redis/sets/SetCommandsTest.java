package io.miso.redis.sets;

import io.miso.redis.Transcript;
import org.junit.jupiter.api.Test;

/** Sets on one node. */
class SetCommandsTest {

  @Test
  void smallSets_areSortedOrInTheOrderOfAddition() {
    Transcript.check("""
        SADD n 10 -1 2 2 => 3
        SMEMBERS n => [-1, 2, 10]
        SSCAN n 0 COUNT 1 => [0, [-1, 2, 10]]
        SADD t z a m => 3
        SMEMBERS t => [z, a, m]
        SMISMEMBER t a b => [1, 0]
        SREM t a b => 1
        SCARD t => 2
        """);
  }

  @Test
  void algebra_treatsMissingKeysAsEmpty() {
    Transcript.check("""
        SADD a 1 2 3 => 3
        SADD b 2 3 4 => 3
        SINTER a b => [2, 3]
        SINTER a absent => []
        SUNION a b absent => [1, 2, 3, 4]
        SDIFF a b => [1]
        SDIFF a a => []
        SINTERCARD 2 a b LIMIT 1 => 1
        EXPIRE a 100 => 1
        SUNIONSTORE a a b => 4
        TTL a => -1
        SINTERSTORE a a absent => 0
        EXISTS a => 0
        SET s v => OK
        SINTER absent s => WRONGTYPE Operation against a key holding the wrong kind of value
        """);
  }

  @Test
  void popAndMove_deleteAnEmptySet() {
    Transcript.check("""
        SADD a x => 1
        SRANDMEMBER a -2 => [x, x]
        SMOVE a a x => 1
        SMOVE a b x => 1
        EXISTS a => 0
        SPOP b 0 => []
        SPOP b -1 => ERR value is out of range, must be positive
        SPOP b => x
        SPOP b => nil
        EXISTS b => 0
        """);
  }
}
