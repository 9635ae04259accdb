package io.miso.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A node keeps deltas only if a peer can need them. */
final class WithoutPeersCoreTest {
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);

  private final RecordedReplication replication = new RecordedReplication(true);
  private final TimedObjects time = new TimedObjects(replication);

  @Test
  void withoutStorage_aLaterPeerFindsTheChangeInTheDigests() {
    SimulatedObjects objects = time.start("", Durability.NONE);

    addBeforeAPeerAppears(objects);

    assertThat(replication.published).isEmpty();
    assertThat(objects.table().digests("f").live().count()).isEqualTo(1);
  }

  @Test
  void withStorage_aLaterPeerGetsTheDelta_becauseDigestsLackUnsavedChanges() throws IOException {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0);
    SimulatedObjects objects = time.start("", storage.node().durability());

    addBeforeAPeerAppears(objects);
    assertThat(objects.table().digests("f").live().count()).isZero();
    storage.commit();

    assertThat(replication.published).hasSize(1);
  }

  private void addBeforeAPeerAppears(SimulatedObjects objects) {
    replication.hasTargets = false;
    objects.update(COUNTER, new Update.CounterAdd(1), outcome -> {});
    replication.hasTargets = true;
    time.passes(200);
  }
}
