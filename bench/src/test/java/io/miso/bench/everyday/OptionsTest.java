package io.miso.bench.everyday;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

final class OptionsTest {
  @Test
  void onlySetupsWithAChosenWorkload_run() {
    assertThat(Options.parse().setups()).containsExactly(Setup.ALONE, Setup.EMBEDDED);
    assertThat(Options.parse("--workload", "sessions,one-caller").setups())
        .containsExactly(Setup.ALONE);
  }

  @Test
  void invalidOptions_sayWhatIsValid() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Options.parse("--setup", "peers"))
        .withMessageContaining("[alone, embedded,");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Options.parse("--setup", "alone", "--workload", "ttl-pipelined"))
        .withMessageContaining("needs --setup with one of [embedded]");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Options.parse("--seconds", "31"))
        .withMessageContaining("the maximum is 30");
  }
}
