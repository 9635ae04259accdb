package io.miso.redis.command;

import io.miso.crdt.Crdt;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The parts that the pop commands of lists and sorted sets have in common: their arguments, the choice of a key, and blocking.
 *
 * @param empty the empty state of the type
 * @param first the keyword for the start of a collection, in lower case
 * @param last the keyword for its end
 */
public record Pops<S extends Crdt<S>>(S empty, String first, String last) {

  /** The {@link Command#merge} of a command that pops. */
  public static final String MERGE =
      "An element is delivered at least once: nodes that pop concurrently can return the same one.";

  /** Pops from one end of a collection that is not empty. */
  @FunctionalInterface
  public interface Popper {

    /** Returns the array of the removed elements. */
    Reply pop(Call call, Key key, boolean isLast, long count);
  }

  /** Parses the optional count after the key, which is 1 by default. */
  public static long count(Call call) {
    return call.size() < 3
        ? 1
        : call.integer(2, 0, Long.MAX_VALUE, "ERR value is out of range, must be positive");
  }

  /** Parses the keyword for an end. */
  public boolean isLast(Call call, int index) {
    String end = call.option(index);
    if (!end.equals(first) && !end.equals(last)) {
      throw RedisException.syntax();
    }
    return end.equals(last);
  }

  /** Executes a command with the arguments {@code [timeout] numkeys key... end [COUNT count]}. Only a blocking command has the timeout. */
  public Reply multiPop(Call call, Popper popper) {
    boolean blocks = call.command().has(Flag.BLOCKING);
    int firstKey = blocks ? 3 : 2;
    long keyCount =
        call.integer(firstKey - 1, 1, Long.MAX_VALUE, "ERR numkeys should be greater than 0");
    if (keyCount >= call.size() - firstKey) {
      throw RedisException.syntax();
    }
    int end = firstKey + (int) keyCount;
    boolean isLast = isLast(call, end);
    long count = countOption(call, end + 1);
    List<Key> keys = call.keys(firstKey, end);
    Function<Key, Reply> pop =
        key -> Reply.array(Reply.bulk(key.bytes()), popper.pop(call, key, isLast, count));
    return blocks
        ? popOrBlock(call, keys, Timeouts.ofSeconds(call, 1), pop)
        : firstExisting(call, keys).map(pop).orElse(Reply.NULL_ARRAY);
  }

  private static long countOption(Call call, int index) {
    if (index == call.size()) {
      return 1;
    }
    if (index + 1 == call.size() || !call.option(index).equals("count")) {
      throw RedisException.syntax();
    }
    long count = call.integer(index + 1, 1, Long.MAX_VALUE, "ERR count should be greater than 0");
    if (index + 2 < call.size()) {
      throw RedisException.syntax();
    }
    return count;
  }

  /** Executes a blocking command with the arguments {@code key... timeout}. */
  public Reply popOrBlock(Call call, Function<Key, Reply> pop) {
    int timeout = call.size() - 1;
    return popOrBlock(call, call.keys(1, timeout), Timeouts.ofSeconds(call, timeout), pop);
  }

  /** Pops from the first key that exists, or blocks until there is one. */
  public Reply popOrBlock(Call call, List<Key> keys, long timeoutMs, Function<Key, Reply> pop) {
    return firstExisting(call, keys)
        .map(pop)
        .orElseGet(() -> call.block(keys, timeoutMs, Reply.NULL_ARRAY, call.args()));
  }

  private Optional<Key> firstExisting(Call call, List<Key> keys) {
    // A value of another type does not wake a blocked client.
    if (call.isUnblocking() && keys.stream().noneMatch(key -> hasType(call, key))) {
      return Optional.empty();
    }
    return keys.stream().filter(key -> call.db().get(key, empty).isLive()).findFirst();
  }

  private boolean hasType(Call call, Key key) {
    Crdt<?> state = call.db().find(key);
    return state != null && state.type() == empty.type();
  }
}
