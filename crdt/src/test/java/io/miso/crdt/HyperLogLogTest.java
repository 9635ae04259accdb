package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HyperLogLogTest {

  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);

  private static byte[] element(int number) {
    return ("element number " + number).getBytes(StandardCharsets.UTF_8);
  }

  private static HyperLogLog sketch(ReplicaId replica, int from, int until) {
    return HyperLogLog.empty()
        .add(
            replica,
            IntStream.range(from, until).mapToObj(HyperLogLogTest::element).toList())
        .state();
  }

  /** The expected counts come from Valkey 8.0.1. */
  @ParameterizedTest
  @CsvSource({"0, 0", "10, 10", "1000, 997", "100000, 99173"})
  void count_equalsThatOfRedis(int elements, long expected) {
    assertThat(sketch(A, 0, elements).count()).isEqualTo(expected);
  }

  @Test
  void joinAndMerge_giveTheSketchOfTheUnion() {
    HyperLogLog one = sketch(A, 0, 9_000);
    HyperLogLog other = sketch(B, 6_000, 15_000);
    byte[] union = sketch(A, 0, 15_000).registers();
    assertThat(one.join(other).registers()).isEqualTo(union);
    assertThat(one.merge(A, other.registers()).state().registers()).isEqualTo(union);
    assertThat(one.join(other).size()).isEqualTo(1);
    assertThat(one.rebuilt(one.liveDots(), one.context())).isEqualTo(one);
  }

  @Test
  void addition_writesOneBlock_orNothingIfTheElementIsCovered() {
    HyperLogLog sketch = sketch(A, 0, 1_000);
    assertThat(sketch.covers(element(5))).isTrue();
    assertThat(sketch.add(B, List.of(element(5))).delta().isEmpty()).isTrue();
    assertThat(sketch.covers(element(-1))).isFalse();
    assertThat(sketch.add(A, List.of(element(-1))).delta().liveDots()).hasSize(1);
  }

  @Test
  void mergingZeros_createsALiveSketchOnce() {
    byte[] zeros = new byte[HyperLogLog.REGISTERS];
    HyperLogLog created = HyperLogLog.empty().merge(A, zeros).state();
    assertThat(created.isLive()).isTrue();
    assertThat(created.count()).isZero();
    assertThat(created.merge(B, zeros).delta().isEmpty()).isTrue();
  }

  @Test
  void registerThatAPeerHasCleared_canBeSetAgainInTheSameRun_manyTimes() {
    HyperLogLog sketch = HyperLogLog.empty().raise(A, 0, 5).state();
    for (int round = 1; round < 20; round++) {
      sketch = sketch.raise(A, round, 1).state().join(sketch.clear(B).state());
      assertThat(sketch.register(0)).isZero();
      assertThat(sketch.register(round)).isEqualTo(1);
      int value = 5 - round / 7;
      sketch = sketch.raise(A, 0, value).state();
      assertThat(sketch.register(0)).isEqualTo(value);
    }
  }

  @Test
  void invalidRegisters_areRefused() {
    byte[] tooHigh = new byte[HyperLogLog.REGISTERS];
    Arrays.fill(tooHigh, (byte) (HyperLogLog.MAX_VALUE + 1));
    assertThatIllegalArgumentException().isThrownBy(() -> HyperLogLog.empty().merge(A, tooHigh));
    assertThatIllegalArgumentException().isThrownBy(() -> HyperLogLog.estimate(new byte[3]));
  }

  @Test
  void invalidCells_areRefusedWhenDecoding() {
    Value block = Value.of(0);
    List<Cell> invalid = List.of(
        new Cell(Cell.Kind.ASSIGNMENT, block, 1, RegisterBlock.EMPTY, null),
        contribution(Value.of(256), RegisterBlock.EMPTY),
        contribution(Value.of(-1), RegisterBlock.EMPTY),
        contribution(Value.of("0"), RegisterBlock.EMPTY),
        contribution(block, Value.of(1)),
        contribution(block, Value.of(new byte[] {1})),
        contribution(block, Value.of(new byte[] {64, 1})),
        contribution(block, Value.of(new byte[] {-1, 1})),
        contribution(block, Value.of(new byte[] {2, 1, 1, 1})),
        contribution(block, Value.of(new byte[66])));
    Dot dot = new Dot(A, 1);
    for (Cell cell : invalid) {
      assertThatIllegalArgumentException()
          .as("%s", cell)
          .isThrownBy(() -> HyperLogLog.empty().rebuilt(Map.of(dot, cell), CausalContext.of(dot)));
    }
  }

  private static Cell contribution(Value key, Value total) {
    return new Cell(Cell.Kind.CONTRIBUTION, key, 1, total, null);
  }
}
