package io.miso.node.storage;

import io.miso.grpc.storage.v1.EarlierLife;
import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.node.identity.NodeId;
import io.miso.node.storage.format.Metadata;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;

/** Makes a disk look as release 0.4 left it if it stopped right after it had taken a new id. */
public final class InterruptedRejoin {
  private InterruptedRejoin() {}

  public static void leaveOn(Disk disk, NodeId newId) throws IOException {
    KeyValueStore store = DiskStore.open(disk);
    Metadata stored = Metadata.read(store);
    NodeRecord before = stored.node();
    NodeRecord after = before.toBuilder()
        .clearHistory()
        .clearPositions()
        .setNodeId(newId.toBytes())
        .setLife(before.getLife() + 1)
        .addEarlier(
            EarlierLife.newBuilder().setLife(before.getLife()).setNodeId(before.getNodeId()))
        .build();
    Batch batch = new Batch();
    new Metadata(stored.head(), after, stored.functions()).write(stored, batch);
    store.write(batch);
  }
}
