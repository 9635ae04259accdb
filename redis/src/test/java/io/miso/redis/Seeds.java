package io.miso.redis;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.Random;
import java.util.function.Consumer;

/** Runs property tests. {@code -Dmiso.cases} sets the number of seeds, and {@code -Dmiso.seed} replays one. */
public final class Seeds {

  private static final int QUICK_CASES = 500;
  private static final int THOROUGH_CASES = 2000;

  private Seeds() {}

  public static void forAll(Consumer<Random> property) {
    forAll(QUICK_CASES, property);
  }

  /** Like the method above, for a slow property. With {@code -Dmiso.thorough}, both run the same number of seeds. */
  public static void forAll(int quickCases, Consumer<Random> property) {
    int cases = Integer.getInteger(
        "miso.cases", Boolean.getBoolean("miso.thorough") ? THOROUGH_CASES : quickCases);
    Long only = Long.getLong("miso.seed");
    for (long seed = only == null ? 0 : only; seed < (only == null ? cases : only + 1); seed++) {
      Random random = new Random(seed);
      assertThatCode(() -> property.accept(random))
          .as("replay with -Dmiso.seed=%d", seed)
          .doesNotThrowAnyException();
    }
  }
}
