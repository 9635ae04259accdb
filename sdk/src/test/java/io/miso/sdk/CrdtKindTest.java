package io.miso.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.types.DataTypes;
import io.miso.sdk.binding.CrdtKind;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** The SDK cannot refer to the node's types at compile time, so this test compares the two lists. */
final class CrdtKindTest {
  @Test
  void everyTypeOfTheNode_hasAKindWithTheSameProperties() {
    assertThat(Arrays.stream(CrdtKind.values()).map(CrdtKind::name))
        .containsExactlyElementsOf(
            Arrays.stream(CrdtType.values()).map(CrdtType::name).toList());
    for (CrdtType type : CrdtType.values()) {
      CrdtKind kind = CrdtKind.valueOf(type.name());

      assertThat(kind.label()).isEqualTo(type.label());
      assertThat(io.miso.grpc.session.v1.CrdtType.valueOf(kind.name()).getNumber())
          .isEqualTo(type.number() + 1);
      assertThat(kind.has(CrdtKind.Trait.NOT_IN_MAPS)).isEqualTo(!type.isMapValue());
      assertThat(kind.has(CrdtKind.Trait.NO_EXPIRY))
          .isEqualTo(!DataTypes.of(type).canExpire());
    }
  }
}
