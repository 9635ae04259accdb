package io.miso.node;

import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Runs a property on {@code -Dmiso.cases} {@linkplain #seeds seeds}. A failure names its seed and the
 * command that replays it alone, through {@code -Dmiso.seed}.
 */
public final class SeededCases {
  private static final int CASES = Effort.of("miso.cases", 60, 300);

  private SeededCases() {}

  /** Returns the seeds from 0, and as many again from {@code -Dmiso.extra-seeds} if that is set. {@code -Dmiso.seed} replaces them all. */
  public static LongStream seeds(int cases) {
    Long only = Long.getLong("miso.seed");
    if (only != null) {
      return LongStream.of(only);
    }
    Long extra = Long.getLong("miso.extra-seeds");
    LongStream fixed = LongStream.range(0, cases);
    return extra == null ? fixed : LongStream.concat(fixed, LongStream.range(extra, extra + cases));
  }

  public static void forAll(Class<?> test, String method, Consumer<Random> property) {
    for (long seed : seeds(CASES).toArray()) {
      try {
        property.accept(new Random(seed));
      } catch (RuntimeException | AssertionError failure) {
        throw new AssertionError(
            "seed " + seed + " fails; replay with: mvn -pl crdt,grpc-api,core,actors test -Dtest='"
                + test.getSimpleName() + "#" + method
                + "' -Dsurefire.failIfNoSpecifiedTests=false -Dmiso.seed=" + seed,
            failure);
      }
    }
  }
}
