package io.miso.node.replication.position;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.storage.v1.StoredPositions;
import io.miso.node.engine.table.ChangeNumbers;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EpochsTest {
  /** Start 10 made the commits up to 50, and start 20 those up to 80. */
  private final Epochs epochs =
      next(next(new Epochs(StoredPositions.getDefaultInstance(), 10, 7, 0), 20, 50), 30, 80);

  @Test
  void positionWithinItsEpoch_isValid() {
    assertThat(epochs.current()).isEqualTo(30);
    for (Position position : List.of(at(10, 50), at(20, 60), at(20, 80), at(30, 999))) {
      assertThat(epochs.covered(position)).isEqualTo(position.covered());
    }
  }

  @Test
  void positionBeyondTheEndOfItsEpoch_countsUpToThatEnd() {
    assertThat(epochs.covered(at(10, 51))).isEqualTo(50);
  }

  @Test
  void positionOfAnUnknownStart_coversNothing() {
    assertThat(epochs.covered(at(25, 60))).isEqualTo(ChangeNumbers.NONE);
  }

  @Test
  void positionOfAForgottenStart_coversNothing() {
    Epochs later = epochs;
    for (int start = 31; start < 129; start++) {
      later = next(later, start, 80);
    }

    assertThat(later.covered(at(10, 40))).isEqualTo(ChangeNumbers.NONE);
    assertThat(later.covered(at(20, 60))).isEqualTo(60);
  }

  @Test
  void positionInTheLogOfACloneWithTheSameIncarnation_coversNothing() {
    Epochs own = new Epochs(StoredPositions.getDefaultInstance(), 10, 7, 0);
    Position here = new Position(10, 5, 5).withNonce(7);
    Position ofClone = new Position(10, 90, 90).withNonce(6);

    assertThat(own.covered(here)).isEqualTo(5);
    assertThat(own.covered(ofClone)).isEqualTo(ChangeNumbers.NONE);
    assertThat(ofClone.includes(here)).isFalse();
    assertThat(ofClone.max(here)).isEqualTo(here);
  }

  private static Epochs next(Epochs before, long incarnation, long lastNumber) {
    StoredPositions.Builder stored = StoredPositions.newBuilder();
    before.writeTo(stored);
    return new Epochs(stored.build(), incarnation, 7, lastNumber);
  }

  private static Position at(long epoch, long covered) {
    return new Position(epoch, 0, covered);
  }
}
