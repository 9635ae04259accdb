package io.miso.node.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.NameSlot;
import io.miso.node.engine.replica.Published;
import io.miso.node.function.FunctionUse;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A copy without an actor, of which a sync or a node that leaves is to tell others. */
final class FlushCoreTest {
  private final List<Runnable> afterCommit = new ArrayList<>();
  private final List<String> told = new ArrayList<>();
  private final CrdtHandle copy = new CrdtHandle(
      new CrdtKey(ObjectKey.defaultOf("f"), "sum", CrdtType.PNCOUNTER),
      new NameSlot(),
      FunctionUse.NONE,
      new WrittenDisk() {
        @Override
        public void whenSaved(Runnable action) {
          afterCommit.add(action);
        }
      },
      true);

  @Test
  void whatWasJoined_isWaitedFor_untilItIsOnDisk() {
    join();

    assertThat(copy.flush(() -> told.add("flushed"))).isTrue();
    assertThat(told).isEmpty();

    afterCommit.forEach(Runnable::run);
    assertThat(told).containsExactly("flushed");
  }

  @Test
  void whatIsOnDisk_asksForNoCommit() {
    join();
    copy.saved(copy.takeUnsaved().published());

    assertThat(copy.flush(() -> told.add("flushed"))).isFalse();
    assertThat(afterCommit).isEmpty();
  }

  private void join() {
    PNCounter theirs = PNCounter.empty().add(new ReplicaId(1, 2, 3), 5).state();
    copy.publish(new Published(theirs, true, 1, 1, null, 0), theirs);
  }
}
