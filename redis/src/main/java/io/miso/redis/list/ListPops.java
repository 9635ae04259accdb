package io.miso.redis.list;

import io.miso.crdt.DecodedSize;
import io.miso.crdt.ElementList;
import io.miso.crdt.Value;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.Flag;
import io.miso.redis.command.IndexRange;
import io.miso.redis.command.Pops;
import io.miso.redis.command.Timeouts;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.List;

/** Executes the commands that take elements from an end of a list, with their blocking forms. */
final class ListPops {

  private static final Pops<ElementList> POPS = new Pops<>(ElementList.empty(), "left", "right");

  private ListPops() {}

  static Reply pop(Call call, boolean isLast) {
    if (call.size() > 3) {
      throw RedisException.arity(call.command().name());
    }
    boolean hasCount = call.size() == 3;
    long count = Pops.count(call);
    Key key = call.key(1);
    if (!exists(call, key)) {
      return hasCount ? Reply.NULL_ARRAY : Reply.NULL;
    }
    return hasCount ? takeSeveral(call, key, isLast, count) : takeOne(call, key, isLast);
  }

  static Reply blockingPop(Call call, boolean isLast) {
    return POPS.popOrBlock(
        call, key -> Reply.array(Reply.bulk(key.bytes()), takeOne(call, key, isLast)));
  }

  static Reply multiPop(Call call) {
    return POPS.multiPop(call, ListPops::takeSeveral);
  }

  static Reply move(Call call) {
    return moveOrBlock(call, POPS.isLast(call, 3), POPS.isLast(call, 4));
  }

  static Reply moveLastToFirst(Call call) {
    return moveOrBlock(call, true, false);
  }

  private static Reply moveOrBlock(Call call, boolean fromLast, boolean toLast) {
    Key source = call.key(1);
    if (call.command().has(Flag.BLOCKING)) {
      long timeoutMs = Timeouts.ofSeconds(call, call.size() - 1);
      if (!call.isNested()) {
        return POPS.popOrBlock(
            call, List.of(source), timeoutMs, key -> transfer(call, key, fromLast, toLast));
      }
    }
    return exists(call, source) ? transfer(call, source, fromLast, toLast) : Reply.NULL;
  }

  /** Pushes before it pops, so that a bad destination changes nothing and a rotated list keeps its TTL. */
  private static Reply transfer(Call call, Key source, boolean fromLast, boolean toLast) {
    List<Value> elements = ListReads.elements(call, source);
    Key destination = call.key(2);
    ListWrites.add(
        call.db(), destination, toLast, elements.get(fromLast ? elements.size() - 1 : 0));
    ListWrites.notifyPush(call, destination, toLast);
    return takeOne(call, source, fromLast);
  }

  private static boolean exists(Call call, Key key) {
    return call.db().get(key, ElementList.empty()).isLive();
  }

  private static Reply takeOne(Call call, Key key, boolean isLast) {
    return Values.reply(take(call, key, isLast, 1).get(0));
  }

  private static Reply takeSeveral(Call call, Key key, boolean isLast, long count) {
    return count == 0 ? Reply.EMPTY_ARRAY : ListReads.array(take(call, key, isLast, count));
  }

  private static List<Value> take(Call call, Key key, boolean isLast, long count) {
    List<Value> elements = ListReads.elements(call, key);
    IndexRange range = IndexRange.atEnd(isLast, count, elements.size());
    DecodedSize.requireCount(range.size());
    ListWrites.removeRange(call.db(), key, range);
    call.notifyRemoval(EventClass.LIST, isLast ? "rpop" : "lpop", key);
    call.poppedFromList(key, isLast, range.size());
    return range.of(elements, isLast);
  }
}
