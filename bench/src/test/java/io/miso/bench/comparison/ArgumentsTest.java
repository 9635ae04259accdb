package io.miso.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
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
  void choices_comeInTheGivenOrder_andASubsetInTheKnownOrder() {
    List<Integer> known = List.of(1, 2, 3);
    Arguments given = new Arguments(KNOWN, "--rounds", "3,1", "--rounds", "3", "--jvm-arg", "none");

    assertThat(given.choose("--rounds", known, known)).containsExactly(3, 1);
    assertThat(given.subset("--rounds", known, known)).containsExactly(1, 3);
    assertThat(given.subset("--jvm-arg", known, known)).isEmpty();
    assertThat(new Arguments(KNOWN).subset("--rounds", known, List.of(2))).containsExactly(2);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> given.choose("--jvm-arg", known, known))
        .withMessage("--jvm-arg: 'none' is not one of [1, 2, 3]");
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
