package io.miso.node.storage.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FunctionSizesTest {
  private static final int VALUES = 200;
  private static final int VALUE_BYTES = 10_000;
  private static final long LIVE_BYTES = (long) VALUES * VALUE_BYTES;
  private static final long QUOTA = 2 * LIVE_BYTES;

  private final Keys keys = new Keys(0);
  private final Random random = new Random(1);

  @Test
  void overwrittenData_neverUsesUpAQuota_butNewDataDoes(@TempDir Path path) throws IOException {
    try (DataDirectory directory = DataDirectory.take(path);
        KeyValueStore store = directory.openStore(8 << 20)) {
      FunctionSizes sizes = new FunctionSizes(store, keys, function -> 0);
      for (int round = 0; round < 6; round++) {
        write(store, "same");
        sizes.measure("f", QUOTA);
        assertThat(sizes.bytesOf("f")).isBetween(LIVE_BYTES / 2, QUOTA - 1);
      }

      write(store, "second");
      write(store, "third");
      sizes.measure("f", QUOTA);
      sizes.measure("other", QUOTA);

      assertThat(sizes.bytesOf("f")).isGreaterThan(QUOTA);
      assertThat(sizes.bytesOf("other")).isLessThan(LIVE_BYTES / 10);
    }
  }

  private void write(KeyValueStore store, String object) throws IOException {
    Batch batch = new Batch();
    for (int i = 0; i < VALUES; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      batch.put(keys.state(new ObjectKey("f", object), "name " + i), value);
    }
    store.write(batch);
    // A snapshot flushes the write buffer, whose estimate is random.
    store.snapshot().close();
  }
}
