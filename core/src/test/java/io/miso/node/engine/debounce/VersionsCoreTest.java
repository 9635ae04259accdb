package io.miso.node.engine.debounce;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class VersionsCoreTest {
  private static final Versions SECOND = new Versions(3, 5);

  @Test
  void rangesWithoutAGap_joinToOne_inWhateverOrderTheyCome() {
    assertThat(SECOND.and(new Versions(5, 6))).isEqualTo(new Versions(3, 6));
    assertThat(new Versions(5, 6).and(SECOND)).isEqualTo(new Versions(3, 6));
    assertThat(SECOND.and(new Versions(4, 9))).isEqualTo(new Versions(3, 9));
    assertThat(SECOND.and(Versions.upTo(9))).isEqualTo(Versions.upTo(9));
  }

  @Test
  void rangesWithAGap_andUnknownOnes_joinToOneThatIsNotKnown() {
    assertThat(SECOND.and(new Versions(6, 7))).isEqualTo(Versions.UNKNOWN);
    assertThat(new Versions(6, 7).and(SECOND)).isEqualTo(Versions.UNKNOWN);
    assertThat(SECOND.and(Versions.UNKNOWN)).isEqualTo(Versions.UNKNOWN);
    assertThat(Versions.UNKNOWN.and(Versions.upTo(4)).isKnown()).isFalse();
  }
}
