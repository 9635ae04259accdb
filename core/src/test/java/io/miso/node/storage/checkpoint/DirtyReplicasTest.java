package io.miso.node.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.WrittenDisk;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DirtyReplicasTest {
  private static final int OBJECTS = 1_000;
  private static final int STEP = 500;

  @Test
  void steps_visitEachDueReplicaOnce_andStartWithFewObjects() {
    DirtyReplicas dirty = new DirtyReplicas();
    WrittenDisk disk = new WrittenDisk();
    Set<CrdtHandle> due = new HashSet<>();
    for (int i = 0; i < 21_000; i++) {
      CrdtKey key = new CrdtKey(new ObjectKey("f", "o" + i % OBJECTS), "n" + i, CrdtType.PNCOUNTER);
      CrdtHandle replica = new CrdtHandle(key, disk, Published.empty(key.type(), true));
      dirty.journaledState(replica, i % 3 == 0 ? 9 : 1);

      if (i % 3 != 0) {
        due.add(replica);
      }
    }

    List<CrdtHandle> visited = new ArrayList<>();
    List<CrdtHandle> step = new ArrayList<>();
    while (dirty.visitNeedingEntriesBefore(5, each -> step.add(each) && step.size() < STEP)) {
      step.forEach(dirty::remove);
      visited.addAll(step);
      step.clear();
    }

    assertThat(visited).hasSize(due.size());
    assertThat(due.equals(new HashSet<>(visited))).isTrue();
    assertThat(dirty.size()).isEqualTo(7_000);
    assertThat(visited.stream()
            .limit(STEP)
            .map(each -> each.key().object())
            .distinct()
            .count())
        .isLessThan(STEP / 10);
  }

  @Test
  void dueReplicaThatGroupingMovesAway_isStillReported() {
    DirtyReplicas dirty = new DirtyReplicas();
    WrittenDisk disk = new WrittenDisk();
    for (int i = 0; i < 5_000; i++) {
      CrdtKey key =
          new CrdtKey(new ObjectKey("f", i == 0 ? "z" : "a"), "n" + i, CrdtType.PNCOUNTER);
      CrdtHandle replica = new CrdtHandle(key, disk, Published.empty(key.type(), true));
      dirty.journaledState(replica, i == 0 ? 5 : 9);

      if (i == 9) {
        // Leaves the cursor at 10.
        assertThat(dirty.visitNeedingEntriesBefore(1, each -> true)).isFalse();
      }
    }
    assertThat(dirty.visitNeedingEntriesBefore(6, each -> true)).isTrue();
  }
}
