package io.miso.redis.command;

import io.miso.redis.resp.Numbers;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The positions of a command's keys among its arguments, where the command's name is at 0.
 *
 * @param first 0 if no key has a fixed position
 * @param last negative to count from the end
 * @param movable finds the other keys, in arguments that may be invalid; null if there are none
 */
public record KeySpec(
    int first, int last, int step, @Nullable Function<byte[][], List<Integer>> movable) {

  public static final KeySpec NONE = range(0, 0, 0);
  public static final KeySpec FIRST = range(1, 1, 1);
  public static final KeySpec FIRST_TWO = range(1, 2, 1);
  public static final KeySpec ALL = range(1, -1, 1);

  public static KeySpec range(int first, int last, int step) {
    return new KeySpec(first, last, step, null);
  }

  /** Adds the keys that follow their number, which is at a position. */
  public KeySpec andCountedAt(int position) {
    return and(args -> {
      long count = position < args.length ? Numbers.parseLong(args[position]).orElse(0) : 0;
      return count < 0 || count >= args.length - position
          ? List.of()
          : IntStream.rangeClosed(position + 1, position + (int) count).boxed().toList();
    });
  }

  /** Adds the keys that a function finds. */
  public KeySpec and(Function<byte[][], List<Integer>> others) {
    return new KeySpec(first, last, step, others);
  }

  /** Returns the positions of the keys. */
  public List<Integer> positions(byte[][] args) {
    int end = Math.min(args.length - 1, last < 0 ? args.length + last : last);
    IntStream fixed = first == 0
        ? IntStream.empty()
        : IntStream.iterate(first, index -> index <= end, index -> index + step);
    return movable == null
        ? fixed.boxed().toList()
        : IntStream.concat(fixed, movable.apply(args).stream().mapToInt(Integer::intValue))
            .boxed()
            .toList();
  }
}
