package io.miso.node.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class CheckpointStateTest {
  private static final CrdtKey KEY = new CrdtKey(ObjectKey.defaultOf("f"), "n", CrdtType.PNCOUNTER);

  @Test
  void packedFields_doNotAffectEachOther() {
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      CheckpointState state =
          new CrdtHandle(KEY, Durability.NONE, Published.empty(KEY.type(), true));
      boolean isReleased = random.nextBoolean();
      boolean isIndexed = random.nextBoolean();
      boolean isPlain = random.nextBoolean();
      long dueMs =
          random.nextBoolean() ? Deadlines.NEVER : random.nextLong() >>> random.nextInt(17, 64);
      int epoch = random.nextInt(1 << 20);
      if (isReleased) {
        state.release();
      }
      assertThat(state.mayHaveCheckpoint()).isFalse();

      state.checkpointed(isIndexed, isPlain, dueMs, epoch);
      assertThat(flags(state))
          .as("seed %d", seed)
          .containsExactly(true, isReleased, isPlain, isIndexed && dueMs == Deadlines.NEVER);

      state.outdateCheckpoint();
      assertThat(flags(state)).containsExactly(true, isReleased, isPlain, false);
      assertThat(state.checkpointDueMs()).isEqualTo(dueMs);
      assertThat(state.isCheckpointOf(epoch)).isTrue();
      assertThat(state.isCheckpointOf(epoch + 2)).isFalse();

      state.beginCheckpoint();
      assertThat(flags(state)).containsExactly(true, isReleased, false, false);
    }
  }

  @Test
  void expiryTimeThatDoesNotFit_hasToBeReadFromTheStore() {
    CheckpointState state = new CrdtHandle(KEY, Durability.NONE, Published.empty(KEY.type(), true));

    state.checkpointed(true, true, 1L << 50, 0);

    assertThat(state.hasPlainCheckpoint()).isFalse();
  }

  private static List<Boolean> flags(CheckpointState state) {
    return List.of(
        state.mayHaveCheckpoint(),
        state.isReleased(),
        state.hasPlainCheckpoint(),
        state.hasCurrentCheckpoint());
  }
}
