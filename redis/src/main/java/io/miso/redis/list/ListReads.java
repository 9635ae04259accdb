package io.miso.redis.list;

import io.miso.crdt.DecodedSize;
import io.miso.crdt.ElementList;
import io.miso.crdt.Value;
import io.miso.node.engine.types.ComputedList;
import io.miso.redis.command.Call;
import io.miso.redis.command.IndexRange;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;

/** Executes the commands that read a list. */
final class ListReads {

  private ListReads() {}

  static List<Value> elements(Call call, Key key) {
    return call.db().get(key, ElementList.empty()).elements();
  }

  static Reply array(List<Value> elements) {
    return new Reply.Array(ComputedList.of(elements, Values::reply));
  }

  static Reply length(Call call) {
    return Reply.of(call.db().get(call.key(1), ElementList.empty()).size());
  }

  static Reply element(Call call) {
    List<Value> elements = elements(call, call.key(1));
    int index = elements.isEmpty() ? -1 : index(call, elements.size());
    return index < 0 ? Reply.NULL : Values.reply(elements.get(index));
  }

  /** Parses the index after the key. Returns -1 if it is outside the list. */
  static int index(Call call, int size) {
    long given = call.integer(2);
    long index = given < 0 ? size + given : given;
    return index < 0 || index >= size ? -1 : (int) index;
  }

  static Reply range(Call call) {
    long start = call.integer(2);
    long stop = call.integer(3);
    List<Value> elements = elements(call, call.key(1));
    return array(IndexRange.inclusive(start, stop, elements.size()).of(elements, false));
  }

  static Reply positions(Call call) {
    long rank = 1;
    long count = -1;
    long maxLength = 0;
    for (int i = 3; i < call.size(); i += 2) {
      switch (i + 1 < call.size() ? call.option(i) : "") {
        case "rank" -> rank = rank(call, i + 1);
        case "count" ->
          count = call.integer(i + 1, 0, Long.MAX_VALUE, "ERR COUNT can't be negative");
        case "maxlen" ->
          maxLength = call.integer(i + 1, 0, Long.MAX_VALUE, "ERR MAXLEN can't be negative");
        default -> throw RedisException.syntax();
      }
    }
    List<Integer> found =
        find(elements(call, call.key(1)), call.value(2), rank, Math.abs(count), maxLength);
    if (count < 0) {
      return found.isEmpty() ? Reply.NULL : Reply.of(found.get(0));
    }
    return new Reply.Array(found.stream().map(index -> Reply.of(index)).toList());
  }

  private static long rank(Call call, int index) {
    long rank = call.negatableInteger(index);
    if (rank == 0) {
      throw new RedisException(
          "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list");
    }
    return rank;
  }

  /**
   * Returns the indexes of an element in the order of the search.
   *
   * @param rank the first match to return, counted from 1; negative to search from the end
   * @param count the maximum number of results; 0 for all
   * @param maxLength the maximum number of elements to compare; 0 for all
   */
  static List<Integer> find(
      List<Value> elements, Value sought, long rank, long count, long maxLength) {
    int size = elements.size();
    long steps = maxLength == 0 ? size : Math.min(size, maxLength);
    List<Integer> found = new ArrayList<>();
    long matches = 0;
    for (int step = 0; step < steps && (count == 0 || found.size() < count); step++) {
      int index = rank < 0 ? size - 1 - step : step;
      if (Values.matches(elements.get(index), sought) && ++matches >= Math.abs(rank)) {
        found.add(index);
        DecodedSize.requireCount(found.size());
      }
    }
    return found;
  }
}
