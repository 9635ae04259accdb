package io.miso.node.storage.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/** Copies the readable entries of a database into a new one. That salvages a damaged database. */
final class StoreCopy implements Backend.Sink {
  private static final int BATCH_BYTES = 512 * 1024;

  private final Database target;
  private final BooleanSupplier cancelled;
  private Batch batch = new Batch();

  private StoreCopy(Database target, BooleanSupplier cancelled) {
    this.target = target;
    this.cancelled = cancelled;
  }

  /** Copies the entries into an empty directory. The loss in the result includes acknowledged batches that the source lacks. */
  static Backend.Extracted copy(Backend backend, Path from, Path to, BooleanSupplier cancelled)
      throws IOException {
    try (Database target = backend.create(to)) {
      StoreCopy copy = new StoreCopy(target, cancelled);
      Backend.Extracted extracted = backend.extract(from, copy);
      copy.flush();
      AcknowledgedSequence.create(to, target.sequence());
      return extracted.sequence() >= AcknowledgedSequence.read(from)
          ? extracted
          : extracted.withoutRecentWrites();
    }
  }

  @Override
  public void put(byte[] key, byte[] value) throws IOException {
    batch.put(key, value);
    if (batch.bytes() >= BATCH_BYTES) {
      flush();
    }
  }

  private void flush() throws IOException {
    if (cancelled.getAsBoolean()) {
      throw new IOException("the store is closed");
    }
    target.write(batch);
    batch = new Batch();
  }
}
