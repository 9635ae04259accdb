package io.miso.redis.zset;

import io.miso.crdt.ScoredSet;
import io.miso.crdt.ScoredSet.Scored;
import io.miso.redis.command.Call;
import io.miso.redis.command.IndexRange;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import io.miso.redis.zset.Interval.By;
import java.util.List;

/** One execution of {@code ZRANGE}, one of its older forms, or {@code ZRANGESTORE}. */
final class RangeQuery {

  private static final long NO_LIMIT = -1;

  private final Call call;
  private final int source;
  private By by;
  private boolean isDescending;
  private boolean withScores;
  private long offset;
  private long limit = NO_LIMIT;

  private RangeQuery(Call call, int source, By by, boolean isDescending) {
    this.call = call;
    this.source = source;
    this.by = by;
    this.isDescending = isDescending;
  }

  static Reply count(Call call, By by) {
    return Reply.of(by.parse(call, 2, 3).in(SortedSets.at(call, 1)).size());
  }

  static Reply read(Call call) {
    return new RangeQuery(call, 1, By.RANK, false).parse(true).reply();
  }

  /** Executes a command whose name determines the kind of bounds and the direction. */
  static Reply read(Call call, By by, boolean isDescending) {
    return new RangeQuery(call, 1, by, isDescending).parse(false).reply();
  }

  static Reply store(Call call) {
    List<Scored> members = new RangeQuery(call, 2, By.RANK, false).parse(true).members();
    return SortedSets.store(call, call.key(1), members, "zrangestore");
  }

  private RangeQuery parse(boolean choosesOrder) {
    for (int i = source + 3; i < call.size(); i++) {
      String option = call.option(i);
      if (option.equals("withscores") && source == 1) {
        withScores = true;
      } else if (option.equals("limit") && i + 2 < call.size()) {
        offset = call.integer(++i);
        limit = call.integer(++i);
      } else if (option.equals("rev") && choosesOrder && !isDescending) {
        isDescending = true;
      } else if (option.equals("byscore") && choosesOrder && by == By.RANK) {
        by = By.SCORE;
      } else if (option.equals("bylex") && choosesOrder && by == By.RANK) {
        by = By.LEX;
      } else {
        throw RedisException.syntax();
      }
    }
    if (limit != NO_LIMIT && by == By.RANK) {
      throw new RedisException(
          "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
    }
    if (withScores && by == By.LEX) {
      throw new RedisException(
          "ERR syntax error, WITHSCORES not supported in combination with BYLEX");
    }
    return this;
  }

  private Reply reply() {
    return SortedSets.reply(members(), withScores);
  }

  private List<Scored> members() {
    Interval interval = isDescending && by != By.RANK
        ? by.parse(call, source + 2, source + 1)
        : by.parse(call, source + 1, source + 2);
    ScoredSet set = SortedSets.at(call, source);
    IndexRange range = interval.in(set);
    if (by == By.RANK) {
      return (isDescending ? range.mirrored(set.size()) : range).of(set.members(), isDescending);
    }
    if (offset < 0 || offset >= range.size()) {
      return List.of();
    }
    long rest = range.size() - offset;
    long count = limit < 0 ? rest : Math.min(rest, limit);
    return range.of(set.members(), isDescending).subList((int) offset, (int) (offset + count));
  }
}
