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
}
