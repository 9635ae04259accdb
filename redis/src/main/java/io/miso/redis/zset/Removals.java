package io.miso.redis.zset;

import io.miso.crdt.DecodedSize;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.ScoredSet.Scored;
import io.miso.crdt.Value;
import io.miso.crdt.page.PageLimits;
import io.miso.node.engine.types.ComputedList;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.IndexRange;
import io.miso.redis.command.Pops;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.Iterator;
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
    List<Scored> members = interval.in(set).of(set.members(), false);
    removeAll(call, call.key(1), members, call.command().name());
    return Reply.of(members.size());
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
    List<Scored> members = copyOf(IndexRange.atEnd(isMax, count, all.size()).of(all, isMax));
    removeAll(call, key, members, isMax ? "zpopmax" : "zpopmin");
    return members;
  }

  /** Removes distinct members that the set contains. */
  private static void removeAll(Call call, Key key, List<Scored> members, String event) {
    if (members.isEmpty()) {
      return;
    }
    if (members.size() == call.db().get(key, EMPTY).size()) {
      call.db().delete(key);
    } else {
      removeInSlices(call, key, members);
    }
    call.notifyRemoval(EventClass.SORTED_SET, event, key);
  }

  /** Holds only one slice of the members at a time. The delta still grows with their number. */
  private static void removeInSlices(Call call, Key key, List<Scored> members) {
    DecodedSize.requireCount(members.size());
    for (Iterator<Scored> rest = members.iterator(); rest.hasNext(); ) {
      List<Value> slice = new ArrayList<>();
      long weight = 0;
      while (rest.hasNext()
          && slice.size() < PageLimits.STEP_DOTS
          && weight < PageLimits.BATCH_BYTES) {
        Value member = rest.next().member();
        slice.add(member);
        weight += member.weight();
      }
      call.db().edit(key, EMPTY, (set, writer) -> set.removeAll(writer, slice));
    }
  }

  private static ScoredSet remove(Call call, Key key, Value member) {
    return call.db().edit(key, EMPTY, (set, writer) -> set.remove(writer, member));
  }

  private static List<Scored> copyOf(List<Scored> members) {
    return DecodedSize.copyOf(members, each -> each.member().weight());
  }
}
