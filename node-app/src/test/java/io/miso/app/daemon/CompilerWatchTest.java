package io.miso.app.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CompilerWatchTest {
  private long compiledMs = 5_000;
  private final CompilerWatch watch = new CompilerWatch(() -> compiledMs);

  @Test
  void onlyAWholeWindowWithLittleCompilation_isQuiet() {
    assertThat(watch.isQuiet(1_999)).isFalse();

    compiledMs += 200;
    assertThat(watch.isQuiet(2_000)).isFalse();

    compiledMs += 199;
    assertThat(watch.isQuiet(3_999)).isFalse();
    assertThat(watch.isQuiet(4_000)).isTrue();
  }
}
