package io.miso.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Set;
import org.junit.jupiter.api.Test;

class ArgumentsTest {
  private static final Set<String> KNOWN = Set.of("--rounds", "--jvm-arg");

  @Test
  void theLastNumberCounts_andWhatIsNotGivenHasADefault() {
    assertThat(new Arguments(KNOWN, "--rounds", "3", "--rounds", "5").number("--rounds", 1, 11))
        .isEqualTo(5);
    assertThat(new Arguments(KNOWN).number("--rounds", 1, 11)).isEqualTo(11);
  }

  @Test
  void anOptionMayBeRepeated() {
    assertThat(new Arguments(KNOWN, "--jvm-arg", "-a", "--jvm-arg", "-b").all("--jvm-arg"))
        .containsExactly("-a", "-b");
  }

  @Test
  void whatCannotBeUsedIsNamed() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Arguments(KNOWN, "--round", "3"))
        .withMessageContaining("--round");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Arguments(KNOWN, "--rounds"))
        .withMessageContaining("needs a value");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Arguments(KNOWN, "--rounds", "0").number("--rounds", 1, 11))
        .withMessageContaining("at least 1");
  }
}
