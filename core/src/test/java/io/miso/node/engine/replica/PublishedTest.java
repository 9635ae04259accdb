package io.miso.node.engine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PublishedTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readOfAnAbsentReplica_isNoUseOfAnother(boolean restored) {
    Published read = Published.empty(CrdtType.PNCOUNTER, restored);
    Published idle = Published.empty(CrdtType.PNCOUNTER, restored);

    assertThat(read.state().isEmpty()).isTrue();

    assertThat(idle.endsUse()).isTrue();
    assertThat(read.endsUse()).isFalse();
    assertThat(read.restored()).isEqualTo(restored);
  }
}
