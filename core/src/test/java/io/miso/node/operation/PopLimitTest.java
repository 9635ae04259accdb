package io.miso.node.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Value;
import io.miso.node.codec.parts.ValueCodec;
import io.miso.node.session.frame.Values;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PopLimitTest {

  @Test
  void bytes_areThoseOfTheSessionProtocol_andCoverARelayedElement() {
    List<Value> scalars = List.of(
        Value.nullValue(),
        Value.of(true),
        Value.of(Long.MIN_VALUE),
        Value.of(0.5),
        Value.of(""),
        Value.of("€😀".repeat(5_000)),
        Value.of(new byte[200]));
    Value array = Value.array(scalars);
    Value object = Value.object(Map.of("ä", array, "", Value.object(Map.of())));

    assertThat(scalars).allSatisfy(PopLimitTest::assertMeasured);
    assertMeasured(array);
    assertMeasured(object);
  }

  private static void assertMeasured(Value value) {
    assertThat(PopLimit.bytes(new StepResult.Element(value)))
        .isEqualTo(Values.encode(value).getSerializedSize())
        .isGreaterThanOrEqualTo(ValueCodec.encode(value).getSerializedSize());
  }

  @Test
  void secondLimit_neverRaisesTheFirst() {
    Update pop = new Update.Pop(false);

    assertThat(new PopLimit(5, 5).applyTo(new Step.Change(pop, new PopLimit(3, 9))))
        .isEqualTo(new Step.Change(pop, new PopLimit(3, 5)));
  }
}
