package io.miso.crdt;

import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Runs a property on many seeds: 0 up to {@code -Dmiso.cases}, and as many again from {@code -Dmiso.extra-seeds}. A failure names its seed and
 * the command that replays it alone, through {@code -Dmiso.seed}.
 */
final class Cases {

  private static final boolean THOROUGH = Boolean.getBoolean("miso.thorough");
  private static final int CASES = Integer.getInteger("miso.cases", THOROUGH ? 1_000 : 100);

  /** The length of the histories that tests enumerate. Each further step takes ten times as long. */
  static final int STEPS = Integer.getInteger("miso.steps", THOROUGH ? 4 : 3);

  private Cases() {}

  private static LongStream seeds() {
    Long only = Long.getLong("miso.seed");
    if (only != null) {
      return LongStream.of(only);
    }
    Long extra = Long.getLong("miso.extra-seeds");
    LongStream fixed = LongStream.range(0, CASES);
    return extra == null ? fixed : LongStream.concat(fixed, LongStream.range(extra, extra + CASES));
  }

  static void forAll(Class<?> test, String method, Consumer<Random> property) {
    for (long seed : seeds().toArray()) {
      try {
        property.accept(new Random(seed));
      } catch (RuntimeException | AssertionError failure) {
        String replay = "mvn -pl crdt test -Dtest='" + test.getSimpleName() + "#" + method
            + "*' -Dmiso.seed=" + seed;
        throw new AssertionError("seed " + seed + " fails; replay with: " + replay, failure);
      }
    }
  }
}
