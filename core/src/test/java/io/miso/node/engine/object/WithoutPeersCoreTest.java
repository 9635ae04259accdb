package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.TestNodes;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.site.Prefixes;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node keeps deltas only if a peer can need them. */
final class WithoutPeersCoreTest {
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);

  private final RecordedReplication replication = new RecordedReplication(true);
  private final TimedObjects time = new TimedObjects(replication);

  @Test
  void withoutStorage_aLaterPeerFindsTheChangeInAScan() {
    SimulatedObjects objects = time.start("", Durability.NONE);

    addBeforeAPeerAppears(objects);

    assertThat(replication.published).isEmpty();
    assertThat(scan(objects)).containsExactly(COUNTER);
  }

  @Test
  void withStorage_theMarkOfAScanWaitsForUnsavedChanges() throws IOException {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0);
    SimulatedObjects objects = time.start("", storage.node().durability());

    addBeforeAPeerAppears(objects);
    List<CrdtKey> found = new ArrayList<>();
    objects.way().mark("f", (number, shipped) -> found.addAll(scan(objects)));
    assertThat(found).isEmpty();
    storage.commit();

    assertThat(replication.published).isEmpty();
    assertThat(found).containsExactly(COUNTER);
  }

  private static List<CrdtKey> scan(SimulatedObjects objects) {
    return ChangeCursor.of(objects.table(), COUNTER.object(), Prefixes.ALL, ChangeNumbers.NONE, 0)
        .next(9, 1_000);
  }

  private void addBeforeAPeerAppears(SimulatedObjects objects) {
    replication.hasTargets = false;
    objects.update(COUNTER, new Update.CounterAdd(1), outcome -> {});
    replication.hasTargets = true;
    time.passes(200);
  }
}
