package io.miso.node.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Mutation;
import io.miso.crdt.ORSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QueuedChangeTest {
  private static final ReplicaId WRITER = new ReplicaId(1, 1, 1);
  private static final int LARGE = 200;

  private final WrittenDisk disk = new WrittenDisk();

  @ParameterizedTest
  @ValueSource(ints = {1, LARGE})
  void changeAfterACommitHasClosed_goesIntoTheNext_evenIfTheReplicaWasNotReadYet(int elements) {
    CrdtHandle set = savedSet(elements);
    add(set, "first");
    Published atClose = set.published();
    List<QueuedChange> closed = disk.closeCommit();

    add(set, "second");

    assertThat(save(closed).latest()).isSameAs(atClose);
    assertThat(save(disk.closeCommit()).latest()).isSameAs(set.published());
    assertThat(disk.closeCommit()).isEmpty();
  }

  @Test
  void deltaOfALargeState_hasTheChangesOfItsCommit_andNoLaterOnes() {
    CrdtHandle set = savedSet(LARGE);
    Crdt<?> before = set.published().state();
    add(set, "first");
    add(set, "second");
    Crdt<?> atClose = set.published().state();
    List<QueuedChange> closed = disk.closeCommit();

    add(set, "third");

    assertThat(Crdt.join(before, Objects.requireNonNull(save(closed).delta()))).isEqualTo(atClose);
  }

  @Test
  void largeState_isWrittenWhole_ifItsLastChangeHasNoDelta() {
    CrdtHandle set = savedSet(LARGE);
    add(set, "first");
    set.publish(version(set.published().state(), set.published().version() + 1), null);

    assertThat(save(disk.closeCommit()).delta()).isNull();
  }

  private CrdtHandle savedSet(int elements) {
    ORSet state = ORSet.empty();
    for (int i = 0; i < elements; i++) {
      state = state.add(WRITER, Value.of("element " + i)).state();
    }
    CrdtKey key = new CrdtKey(ObjectKey.defaultOf("f"), "set", CrdtType.OR_SET);
    return new CrdtHandle(key, disk, version(state, 1));
  }

  private static void add(CrdtHandle set, String element) {
    Mutation<ORSet> added = ((ORSet) set.published().state()).add(WRITER, Value.of(element));
    set.publish(version(added.state(), set.published().version() + 1), added.delta());
  }

  private static Published version(Crdt<?> state, long version) {
    return Published.of(state, true, version, 0, WRITER, 0);
  }

  private static QueuedChange save(List<QueuedChange> commit) {
    assertThat(commit).hasSize(1);
    QueuedChange change = commit.get(0);
    change.take(any -> true);
    change.replica().saved(change);
    return change;
  }
}
