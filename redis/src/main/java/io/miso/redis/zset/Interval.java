package io.miso.redis.zset;

import io.miso.crdt.ScoredSet;
import io.miso.crdt.ScoredSet.Scored;
import io.miso.crdt.Value;
import io.miso.redis.command.Call;
import io.miso.redis.command.IndexRange;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import java.util.Arrays;
import java.util.function.Predicate;

/** A range of members as a client specifies it. */
@FunctionalInterface
interface Interval {

  /** Returns the ranks of the members in O(log n) time. */
  IndexRange in(ScoredSet set);

  /** The kinds of an interval's bounds. */
  enum By {
    RANK,
    SCORE,
    LEX;

    /** Parses the bounds at two positions. */
    Interval parse(Call call, int min, int max) {
      if (this == RANK) {
        long start = call.integer(min);
        long stop = call.integer(max);
        return set -> IndexRange.inclusive(start, stop, set.size());
      }
      Predicate<Scored> beforeStart = isBefore(call.arg(min), false);
      Predicate<Scored> beforeEnd = isBefore(call.arg(max), true);
      return set -> {
        int from = set.countWhile(beforeStart);
        return new IndexRange(from, Math.max(from, set.countWhile(beforeEnd)));
      };
    }

    /** Returns the test for members that precede the start or the end of the interval. */
    private Predicate<Scored> isBefore(byte[] bound, boolean isEnd) {
      boolean isExclusive = bound.length > 0 && bound[0] == '(';
      boolean includesEqual = isEnd != isExclusive;
      return this == SCORE
          ? belowScore(isExclusive ? rest(bound) : bound, includesEqual)
          : belowMember(bound, includesEqual);
    }

    private static Predicate<Scored> belowScore(byte[] text, boolean includesEqual) {
      double score = Numbers.parseBound(text);
      if (Double.isNaN(score)) {
        throw new RedisException("ERR min or max is not a float");
      }
      return includesEqual ? each -> each.score() <= score : each -> each.score() < score;
    }

    private static Predicate<Scored> belowMember(byte[] bound, boolean includesEqual) {
      int first = bound.length == 0 ? 0 : bound[0];
      if (bound.length == 1 && (first == '-' || first == '+')) {
        return each -> first == '+';
      }
      if (first != '(' && first != '[') {
        throw new RedisException("ERR min or max not valid string range item");
      }
      Value member = Values.of(rest(bound));
      return each -> ScoredSet.compareMembers(each.member(), member) < (includesEqual ? 1 : 0);
    }

    private static byte[] rest(byte[] bound) {
      return Arrays.copyOfRange(bound, 1, bound.length);
    }
  }
}
