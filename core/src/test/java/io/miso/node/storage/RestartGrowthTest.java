package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.PNCounter;
import io.miso.node.codec.StateCodec;
import io.miso.node.operation.CrdtKey;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Measures what starts without a confirmation add to a counter. docs/recovery.md states the result. */
final class RestartGrowthTest {
  private static final int STARTS = 1_000;

  @Test
  void thousandUnconfirmedStarts_addOneReplicaEach() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    CrdtKey key = NodeOnStorage.counter("visits");
    for (int start = 0; start < STARTS; start++) {
      NodeOnStorage node = new NodeOnStorage(disk.mount());
      node.add(key, 1);
      node.add(key, 1);
      node.storage.commit();
    }

    PNCounter counter = (PNCounter) new NodeOnStorage(disk.mount()).state(key);
    assertThat(counter.value()).isEqualTo(2 * STARTS);
    assertThat(counter.replicas()).hasSize(STARTS);
    assertThat(StateCodec.encode(counter).getSerializedSize() / 1_000).as("KB").isEqualTo(36);
  }
}
