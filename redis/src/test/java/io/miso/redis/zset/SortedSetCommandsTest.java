package io.miso.redis.zset;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.Transcript;
import io.miso.redis.resp.Reply;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The replies in the transcripts are those of Valkey 8.0.1. */
class SortedSetCommandsTest {

  @Test
  void zadd_appliesItsConditions_andCountsOnlyRealChanges() {
    Transcript.check("""
        ZADD z XX 1 a => 0
        EXISTS z => 0
        ZADD z 1 a 2 b => 2
        ZADD z CH 1 a 3 b => 1
        ZADD z NX 9 a 4 c => 1
        ZADD z GT CH 0 a 5 c => 1
        ZADD z LT INCR 1 a => nil
        ZADD z 7 d x e => ERR value is not a valid float
        ZADD z NX XX 1 a => ERR XX and NX options at the same time are not compatible
        ZADD z INCR 1 a 1 b => ERR INCR option supports a single increment-element pair
        ZRANGE z 0 -1 WITHSCORES => [a, 1, b, 3, c, 5]
        """);
  }

  @Test
  void increments_roundAsDoubles_andNeverGiveNaN() {
    Transcript.check("""
        ZINCRBY z 0.1 a => 0.1
        ZINCRBY z 0.2 a => 0.30000000000000004
        ZSCORE z a => 0.30000000000000004
        ZADD z INCR inf a => inf
        ZINCRBY z -inf a => ERR resulting score is not a number (NaN)
        ZMSCORE z a none => [inf, nil]
        """);
  }

  @Test
  void ranges_selectByRankScoreOrString() {
    Transcript.check("""
        ZADD z 1 a 2 b 3 c 4 d => 4
        ZRANGE z 1 -2 => [b, c]
        ZREVRANGE z 0 1 WITHSCORES => [d, 4, c, 3]
        ZRANGEBYSCORE z (1 3 => [b, c]
        ZRANGE z +inf 2 BYSCORE REV LIMIT 1 5 => [c, b]
        ZRANGEBYSCORE z 1 4 LIMIT -1 2 => []
        ZCOUNT z " 2" 1e400 => 3
        ZCOUNT z 3 (3 => 0
        ZCOUNT z nan 1 => ERR min or max is not a float
        ZRANGE z 0 1 LIMIT 0 1 => ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX
        ZRANK z c WITHSCORE => [2, 3]
        ZREVRANK z c => 1
        ZADD s 0 a 0 b 0 c 0 "\\xff" => 4
        ZRANGEBYLEX s (a [c => [b, c]
        ZREVRANGEBYLEX s (c - => [b, a]
        ZLEXCOUNT s [b + => 3
        ZLEXCOUNT s b + => ERR min or max not valid string range item
        """);
  }

  @Test
  void removalsAndPops_deleteTheEmptyKey() {
    Transcript.check("""
        ZADD z 1 a 2 b 3 c 4 d 5 e 6 f 7 g 8 h => 8
        ZREM z a a none => 1
        ZREMRANGEBYRANK z 0 0 => 1
        ZREMRANGEBYSCORE z (7 inf => 1
        ZPOPMAX z => [g, 7]
        BZPOPMIN none z 0 => [z, c, 3]
        ZMPOP 2 none z MAX COUNT 2 => [z, [[f, 6], [e, 5]]]
        ZREMRANGEBYLEX z - + => 1
        EXISTS z => 0
        BZMPOP 0.001 1 z MIN => nil
        """);
  }

  @Test
  void algebra_weighsAndAggregates_andReadsSetsWithScoreOne() {
    Transcript.check("""
        ZADD z 1 a 2 b inf c => 3
        SADD s b c d => 3
        ZUNION 2 z s WITHSCORES => [a, 1, d, 1, b, 3, c, inf]
        ZINTER 2 z s WEIGHTS 0 3 AGGREGATE MIN WITHSCORES => [b, 0, c, 0]
        ZDIFF 2 s z WITHSCORES => [d, 1]
        ZINTERCARD 2 z s LIMIT 1 => 1
        ZUNION 0 z => ERR at least 1 input key is needed for 'zunion' command
        ZUNION 3 z s => ERR syntax error
        ZDIFF 2 z s WEIGHTS 1 1 => ERR syntax error
        """);
  }

  @Test
  void store_replacesAnyTypeAndItsTtl_andMayOverwriteAnInput() {
    Transcript.check("""
        ZADD z 1 a 2 b => 2
        RPUSH t x => 1
        EXPIRE t 100 => 1
        ZRANGESTORE t z 2 2 BYSCORE => 1
        TTL t => -1
        ZUNIONSTORE z 2 z t => 2
        ZRANGE z 0 -1 WITHSCORES => [a, 1, b, 4]
        ZDIFFSTORE t 2 t z => 0
        EXISTS t => 0
        """);
  }

  @Test
  void resp3_nestsScores_exceptInAPopWithoutCount() {
    try (TestClient client = TestClient.isolated()) {
      client.call("HELLO 3");
      Transcript.check(client, """
        ZADD z 1 a 2 b => 2
        ZRANGE z 0 -1 WITHSCORES => [[a, 1], [b, 2]]
        ZPOPMIN z => [a, 1]
        ZRANDMEMBER z -2 WITHSCORES => [[b, 2], [b, 2]]
        ZSCAN z 0 => [0, [b, 2]]
        ZPOPMIN z 1 => [[b, 2]]
        """);
    }
  }

  @Test
  void scanOfALargeSet_returnsEveryMemberInPages() {
    try (TestClient client = TestClient.isolated()) {
      fill(client, 300);
      Set<Reply> members = new HashSet<>();
      String cursor = "0";
      do {
        Reply.Array page = (Reply.Array) client.reply("ZSCAN z " + cursor + " NOSCORES");
        cursor = TestClient.format(page.elements().get(0));
        List<? extends Reply> found = ((Reply.Array) page.elements().get(1)).elements();
        assertThat(found).hasSizeLessThan(100);
        members.addAll(found);
      } while (!cursor.equals("0"));
      assertThat(members).hasSize(300);
    }
  }

  @Test
  void unionThatRepeatsALargeInput_isRefused() {
    try (TestClient client = TestClient.isolated()) {
      fill(client, 2_000);
      int inputs = (int) (SetAlgebra.MAX_STEPS / 2_000 + 1);
      assertThat(client.call("ZUNION " + inputs + " z".repeat(inputs)))
          .startsWith("ERR the inputs are too large");
    }
  }

  @Test
  void addingAnUnchangedScore_doesNotAbortAWatchingTransaction() {
    Transcript.check("""
        ZADD z 1 a => 1
        WATCH z => OK
        ZADD z 1 a => 0
        MULTI => OK
        ZCARD z => QUEUED
        EXEC => [1]
        """);
  }

  private static void fill(TestClient client, int size) {
    client.call(IntStream.range(0, size)
        .mapToObj(i -> i + " m" + i)
        .collect(Collectors.joining(" ", "ZADD z ", "")));
  }
}
