package io.miso.redis.hashes;

import io.miso.redis.Transcript;
import org.junit.jupiter.api.Test;

/** Hashes on one node. */
class HashCommandsTest {

  @Test
  void fields_areAssignedAndRead() {
    Transcript.check("""
        HSET h b 1 a 22 => 2
        HSETNX h a 3 => 0
        HSETNX h c 3 => 1
        HGETALL h => [b, 1, a, 22, c, 3]
        HKEYS h => [b, a, c]
        HVALS h => [1, 22, 3]
        HMGET h a x a => [22, nil, 22]
        HSTRLEN h a => 2
        HEXISTS h x => 0
        HSCAN h 0 COUNT 1 MATCH [ab] => [0, [b, 1, a, 22]]
        HSCAN h 0 NOVALUES => [0, [b, a, c]]
        HSET h a 1 d 2 => 1
        HMSET h a => ERR wrong number of arguments for 'hmset' command
        HLEN h => 4
        GET h => WRONGTYPE Operation against a key holding the wrong kind of value
        """);
  }

  @Test
  void removingTheLastField_deletesTheKeyAndItsTtl() {
    Transcript.check("""
        HSET h a 1 => 1
        EXPIRE h 100 => 1
        HDEL h a a x => 1
        EXISTS h => 0
        HSET h a 1 => 1
        TTL h => -1
        """);
  }

  @Test
  void increments_checkTheField() {
    Transcript.check("""
        HINCRBY h n 5 => 5
        HINCRBYFLOAT h n 0.25 => 5.25
        HINCRBY h n 1 => ERR hash value is not an integer
        HINCRBYFLOAT h n inf => ERR value is NaN or Infinity
        HSET h t text => 1
        HINCRBYFLOAT h t 1 => ERR hash value is not a float
        HGET h n => 5.25
        """);
  }

  @Test
  void randomFields_repeatOnlyForANegativeCount() {
    Transcript.check("""
        HRANDFIELD h => nil
        HSET h a 1 => 1
        HRANDFIELD h => a
        HRANDFIELD h 5 => [a]
        HRANDFIELD h -2 WITHVALUES => [a, 1, a, 1]
        HRANDFIELD h 1 OTHER => ERR syntax error
        HRANDFIELD h -1000001 => ERR value is out of range, a negative count must be at least -1000000
        """);
  }
}
