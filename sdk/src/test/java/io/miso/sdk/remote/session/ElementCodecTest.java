package io.miso.sdk.remote.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.miso.grpc.session.v1.ArrayValue;
import io.miso.grpc.session.v1.NullValue;
import io.miso.grpc.session.v1.Value;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import org.junit.jupiter.api.Test;

final class ElementCodecTest {

  @Test
  void nullInAnArray_isDecoded() {
    Value item = Value.newBuilder().setNull(NullValue.getDefaultInstance()).build();

    assertThat(ElementCodec.decode(arrayOf(item)).asArray()).hasSize(1).containsOnlyNulls();
  }

  @Test
  void valueOfAnUnknownKind_isAFault_andNotNull() {
    assertThatExceptionOfType(ProtocolFault.class)
        .isThrownBy(() -> ElementCodec.decode(arrayOf(Value.getDefaultInstance())))
        .withMessageContaining("unknown kind of value");
  }

  private static Value arrayOf(Value item) {
    return Value.newBuilder()
        .setArray(ArrayValue.newBuilder().addElements(item))
        .build();
  }
}
