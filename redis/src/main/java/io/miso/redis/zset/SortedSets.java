package io.miso.redis.zset;

import io.miso.crdt.DecodedSize;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.ScoredSet.Scored;
import io.miso.crdt.Value;
import io.miso.node.engine.types.ComputedList;
import io.miso.node.engine.types.Edit;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.AlternatingReplies;
import io.miso.redis.resp.Reply;
import java.util.List;

/** Reads, stores and formats sorted sets for the sorted-set and geo commands. */
public final class SortedSets {

  /** Describes how {@link #store} merges, for the command reference. */
  public static final String STORE_MERGE =
      "Reads this node's replicas, deletes the destination and assigns the scores. Concurrent results unite; their scores do not add up.";

  private SortedSets() {}

  /** Returns the sorted set whose key is an argument. It is empty if the key does not exist. */
  public static ScoredSet at(Call call, int index) {
    return call.db().get(call.key(index), ScoredSet.empty());
  }

  /** Replaces the value of a key, whatever its type, raises the event, and returns the number of members. */
  public static Reply store(Call call, Key key, List<Scored> members, String event) {
    DecodedSize.requireCount(members.size());
    boolean existed = call.db().delete(key);
    ScoredSet set = ScoredSet.empty();
    for (Scored each : members) {
      set = call.db().editCurrent(key, set, assignment(call.db(), each.member(), each.score()));
    }
    if (!members.isEmpty()) {
      call.db().expireAt(key, Database.NEVER);
      call.notify(EventClass.SORTED_SET, event, key);
    } else if (existed) {
      call.notify(EventClass.GENERIC, "del", key);
    }
    return Reply.of(members.size());
  }

  static Edit<ScoredSet> assignment(Database db, Value member, double score) {
    return (set, writer) -> set.put(writer, db.stamp(), member, score);
  }

  static Reply reply(List<Scored> members, boolean withScores) {
    return withScores
        ? new Reply.Pairs(alternating(members))
        : new Reply.Array(ComputedList.of(members, each -> Values.reply(each.member())));
  }

  /** Returns each member followed by its score. */
  static List<Reply> alternating(List<Scored> members) {
    return new AlternatingReplies<>(
        members, each -> Values.reply(each.member()), each -> new Reply.Real(each.score()));
  }
}
