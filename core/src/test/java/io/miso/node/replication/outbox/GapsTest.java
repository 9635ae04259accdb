package io.miso.node.replication.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class GapsTest {
  @Test
  void functionThatOverflowsDuringItsTransfer_waitsForTheOthers() {
    Gaps gaps = new Gaps();
    gaps.open("busy");
    gaps.open("quiet");
    long generation = gaps.generation("busy");
    gaps.open("busy");

    gaps.close("busy", generation);

    assertThat(gaps.functions()).containsExactly("quiet", "busy");
  }

  @Test
  void transfer_repairsOnlyTheGenerationsBeforeItsStart() {
    Gaps gaps = new Gaps();
    gaps.open("f");
    long first = gaps.generation("f");
    gaps.open("f");
    long second = gaps.generation("f");

    gaps.close("f", first);
    assertThat(gaps.lacks("f", first)).isFalse();
    assertThat(gaps.lacks("f", second)).isTrue();

    gaps.close("f", second);
    gaps.open("f");
    assertThat(gaps.lacks("f", second)).isFalse();
  }
}
