package io.miso.node.storage.checkpoint;

import io.miso.node.storage.store.Batch;
import java.io.IOException;

/** Writes any number of checkpoints of one life in batches of bounded size, while the node is not running yet. */
public final class CheckpointLoader {
  private static final int MAX_REPLICAS = 5_000;
  private static final long MAX_BYTES = 2 << 20;

  private final Checkpoints checkpoints;
  private Batch batch = new Batch();
  private CheckpointBatch changes;
  private int replicas;

  public CheckpointLoader(Checkpoints checkpoints) {
    this.checkpoints = checkpoints;
    this.changes = new CheckpointBatch(checkpoints, batch);
  }

  /** Returns the batch for the next replica. The previous batch is written first if it is full. */
  public CheckpointBatch next() throws IOException {
    if (++replicas > MAX_REPLICAS || batch.bytes() > MAX_BYTES) {
      flush();
    }
    return changes;
  }

  public void flush() throws IOException {
    Runnable written = changes.finish();
    if (!batch.isEmpty()) {
      checkpoints.store.write(batch);
    }
    written.run();
    batch = new Batch();
    changes = new CheckpointBatch(checkpoints, batch);
    replicas = 0;
  }
}
