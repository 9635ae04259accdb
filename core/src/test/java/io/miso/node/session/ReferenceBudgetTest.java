package io.miso.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ReferenceBudgetTest {

  @Test
  void oneFunction_leavesAQuarterToTheOthers() {
    ReferenceBudget budget = new ReferenceBudget(100);

    assertThat(budget.reserve("a", 75)).isTrue();
    assertThat(budget.reserve("a", 1)).isFalse();
    assertThat(budget.reserve("b", 26)).isFalse();
    assertThat(budget.reserve("b", 25)).isTrue();
    budget.release("a", 75);
    assertThat(budget.reserve("a", 75)).isTrue();
  }
}
