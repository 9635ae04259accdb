package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Metadata;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class MetadataTest {
  private final KeyValueStore store;
  private final NodeRecord.Builder node = NodeRecord.newBuilder();

  MetadataTest() throws IOException {
    store = DiskStore.open(new MemoryDisk().mount());
    node.getHistoryBuilder().getOwnBuilder().setSite("shop");
    commit();
  }

  @Test
  void history_isRewrittenOnlyIfMoreThanItsDeliveriesHasChanged() throws IOException {
    byte[] key = Keys.Meta.HISTORY.keys().get(0);
    byte[] first = store.get(key);

    node.getHistoryBuilder().addDeliveriesBuilder().setCovered(7);
    assertThat(commit()).isEqualTo(node.build());
    assertThat(store.get(key)).isNotNull().isEqualTo(first);

    node.getHistoryBuilder().getOwnBuilder().setSite("cloud");
    assertThat(commit()).isEqualTo(node.build());
  }

  @Test
  void history_isIgnoredAfterAStartOfTheEarlierRelease() throws IOException {
    node.clearHistory();

    assertThat(commit().hasHistory()).isFalse();
  }

  private NodeRecord commit() throws IOException {
    Metadata stored = Metadata.read(store);
    Batch batch = new Batch();
    new Metadata(stored.head(), node.build(), stored.functions())
        .withCommit(stored.head().commit() + 1)
        .write(stored, batch);
    store.write(batch);
    return Metadata.read(store).node();
  }
}
