package io.miso.bench.everyday;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

final class OptionsTest {
  @Test
  void onlySetupsWithAChosenWorkload_run() {
    assertThat(Options.parse().setups()).containsExactly(Setup.ALONE, Setup.PEER, Setup.EMBEDDED);
    assertThat(Options.parse("--workload", "sessions,one-caller").setups())
        .containsExactly(Setup.ALONE, Setup.PEER);
  }

  @Test
  void invalidOptions_sayWhatIsValid() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Options.parse("--setup", "peers"))
        .withMessageContaining("[alone, peer,");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Options.parse("--setup", "peer", "--workload", "ttl-pipelined"))
        .withMessageContaining("needs --setup with one of [embedded]");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Options.parse("--seconds", "31"))
        .withMessageContaining("the maximum is 30");
  }
}
