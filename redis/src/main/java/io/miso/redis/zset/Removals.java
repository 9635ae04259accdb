package io.miso.redis.zset;

import io.miso.crdt.DecodedSize;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.ScoredSet.Scored;
import io.miso.crdt.Value;
import io.miso.node.engine.types.ComputedList;
import io.miso.node.engine.types.RangeRemoval;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.IndexRange;
import io.miso.redis.command.Pops;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.List;

/** Executes the commands that remove or pop members of a sorted set. */
final class Removals {

  private static final ScoredSet EMPTY = ScoredSet.empty();
  private static final Pops<ScoredSet> POPS = new Pops<>(EMPTY, "min", "max");

  private Removals() {}

  static Reply members(Call call) {
    Key key = call.key(1);
    ScoredSet set = call.db().get(key, EMPTY);
    int before = set.size();
    for (int i = 2; i < call.size(); i++) {
      Value member = call.value(i);
      if (set.score(member) != null) {
        set = remove(call, key, member);
      }
    }
    if (set.size() < before) {
      call.notifyRemoval(EventClass.SORTED_SET, "zrem", key);
    }
    return Reply.of(before - (long) set.size());
  }

  static Reply range(Call call, Interval.By by) {
    Interval interval = by.parse(call, 2, 3);
    ScoredSet set = SortedSets.at(call, 1);
    IndexRange range = interval.in(set);
    removeRange(call, call.key(1), range, call.command().name());
    return Reply.of(range.size());
  }

  static Reply pop(Call call, boolean isMax) {
    if (call.size() > 3) {
      throw RedisException.syntax();
    }
    List<Reply> popped = SortedSets.alternating(take(call, call.key(1), isMax, Pops.count(call)));
    return call.size() == 3 ? new Reply.Pairs(popped) : new Reply.Array(popped);
  }

  static Reply blockingPop(Call call, boolean isMax) {
    return POPS.popOrBlock(call, key -> {
      Scored popped = take(call, key, isMax, 1).get(0);
      return Reply.array(
          Reply.bulk(key.bytes()), Values.reply(popped.member()), new Reply.Real(popped.score()));
    });
  }

  static Reply multiPop(Call call) {
    return POPS.multiPop(call, Removals::takeAsNestedPairs);
  }

  private static Reply takeAsNestedPairs(Call call, Key key, boolean isMax, long count) {
    return new Reply.Array(ComputedList.of(
        take(call, key, isMax, count),
        each -> Reply.array(Values.reply(each.member()), new Reply.Real(each.score()))));
  }

  private static List<Scored> take(Call call, Key key, boolean isMax, long count) {
    List<Scored> all = call.db().get(key, EMPTY).members();
    IndexRange range = IndexRange.atEnd(isMax, count, all.size());
    List<Scored> members =
        DecodedSize.copyOf(range.of(all, isMax), each -> each.member().weight());
    removeRange(call, key, range, isMax ? "zpopmax" : "zpopmin");
    return members;
  }

  private static void removeRange(Call call, Key key, IndexRange range, String event) {
    if (range.size() == 0) {
      return;
    }
    ScoredSet set = call.db().get(key, EMPTY);
    if (range.size() == set.size()) {
      call.db().delete(key);
    } else {
      call.db().remove(key, set, new RangeRemoval(range.from(), range.until()));
    }
    call.notifyRemoval(EventClass.SORTED_SET, event, key);
  }

  private static ScoredSet remove(Call call, Key key, Value member) {
    return call.db().edit(key, EMPTY, (set, writer) -> set.remove(writer, member));
  }
}
