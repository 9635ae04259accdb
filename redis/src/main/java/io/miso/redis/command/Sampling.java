package io.miso.redis.command;

import io.miso.crdt.DecodedSize;
import io.miso.redis.resp.RedisException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Chooses random elements for {@code HRANDFIELD}, {@code SRANDMEMBER}, {@code SPOP} and {@code ZRANDMEMBER}. */
public final class Sampling {

  /** The maximum number of elements that a negative count can request. */
  public static final int MAX_REPEATED = 1_000_000;

  private Sampling() {}

  /** Parses the count, which is the argument after the key. */
  public static long count(Call call) {
    return call.negatableInteger(2);
  }

  /**
   * Returns true if an option follows the count. The count must be valid.
   *
   * @param option {@code withvalues} or {@code withscores}
   * @throws RedisException if anything else follows the count
   */
  public static boolean hasOption(Call call, String option) {
    if (call.size() <= 3) {
      return false;
    }
    if (call.size() > 4 || !call.option(3).equals(option)) {
      throw RedisException.syntax();
    }
    if (Math.abs(count(call)) > Long.MAX_VALUE / 2) {
      throw new RedisException("ERR value is out of range");
    }
    return true;
  }

  /** Returns a random position in a collection that is not empty. */
  public static int index(int size) {
    return ThreadLocalRandom.current().nextInt(size);
  }

  /**
   * Returns up to {@code count} distinct elements, or exactly {@code -count} elements that may repeat. The cost is proportional to their number.
   *
   * @param elementAt is called once per distinct position, so repeated elements share their memory if it returns replies
   */
  public static <T> List<T> sample(long count, int size, IntFunction<T> elementAt) {
    DecodedSize.requireCount((int) Math.min(Math.max(0, count), size));
    if (size == 0 || count >= size) {
      return IntStream.range(0, size).mapToObj(elementAt).toList();
    }
    return count < 0 ? repeated(-count, size, elementAt) : distinct((int) count, size, elementAt);
  }

  private static <T> List<T> repeated(long count, int size, IntFunction<T> elementAt) {
    if (count > MAX_REPEATED) {
      throw new RedisException(
          "ERR value is out of range, a negative count must be at least -" + MAX_REPEATED);
    }
    Map<Integer, T> known = new HashMap<>();
    List<T> chosen = new ArrayList<>((int) count);
    while (chosen.size() < count) {
      chosen.add(known.computeIfAbsent(index(size), elementAt::apply));
    }
    return chosen;
  }

  /** Runs the first steps of a Fisher-Yates shuffle, and stores only the positions that it has swapped. */
  private static <T> List<T> distinct(int count, int size, IntFunction<T> elementAt) {
    Map<Integer, Integer> swapped = new HashMap<>();
    List<T> chosen = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int other = i + index(size - i);
      chosen.add(elementAt.apply(swapped.getOrDefault(other, other)));
      swapped.put(other, swapped.getOrDefault(i, i));
    }
    return chosen;
  }
}
