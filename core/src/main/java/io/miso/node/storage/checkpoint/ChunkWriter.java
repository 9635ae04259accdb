package io.miso.node.storage.checkpoint;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Stores a heavy state or delta that has no pages, such as an ORMap, as several parts, so that neither writing nor loading it needs its whole encoding in memory.
 *
 * <p>The chunks are written ahead of the batch with their checkpoint. Until that batch, a marker lists the replica, and the next start deletes the chunks.
 *
 * <p>Invariant: the ids of a replica's chunks rise, and lie above all journal positions. An unfinished chunk is therefore above every part that the checkpoint lists.
 */
public final class ChunkWriter {
  /** A heavier state or delta is split into chunks of this weight. */
  public static final long CHUNK_WEIGHT = 1 << 20;

  private static final long FIRST_ID = 1L << 62;

  /** Ids follow the journal position, so a replica that is deleted and created again reuses none. */
  private static final int ID_BITS_PER_POSITION = 20;

  private final Checkpoints checkpoints;

  public ChunkWriter(Checkpoints checkpoints) {
    this.checkpoints = checkpoints;
  }

  /**
   * Writes the chunks of a value, and returns their ids.
   *
   * @param stored the parts of the replica's present checkpoint
   * @param completion the batch that will have the next checkpoint
   */
  List<Long> write(
      CrdtKey key, Crdt<?> value, Checkpoint.Parts stored, long position, Batch completion)
      throws IOException {
    byte[] marker = checkpoints.keys.unfinished(key);
    long id = Math.max(firstFreeId(stored), FIRST_ID + (position << ID_BITS_PER_POSITION));
    // An earlier attempt may have failed.
    Batch batch = deletionOfUnlisted(key, stored).put(marker, new byte[0]);
    List<Long> ids = new ArrayList<>();
    for (Iterator<? extends Crdt<?>> chunks = value.chunks(CHUNK_WEIGHT); chunks.hasNext(); id++) {
      checkpoints.store.write(
          batch.put(checkpoints.keys.part(key, id), ReplicaCodec.encodePart(chunks.next())));
      ids.add(id);
      batch = new Batch();
    }
    completion.delete(marker);
    return ids;
  }

  /** Deletes the chunks of the checkpoints that a crash or a failed write has interrupted. */
  public void discardUnfinished() throws IOException {
    Scans.forEach(
        checkpoints.store, checkpoints.keys.all(Keys.Family.UNFINISHED), (marker, empty) -> {
          CrdtKey key = Keys.replicaOf(marker);
          Checkpoint checkpoint = checkpoints.find(key);
          Checkpoint.Parts stored = checkpoint == null ? Checkpoint.Parts.NONE : checkpoint.parts();
          checkpoints.store.write(deletionOfUnlisted(key, stored).delete(marker));
        });
  }

  private Batch deletionOfUnlisted(CrdtKey key, Checkpoint.Parts stored) {
    Keys keys = checkpoints.keys;
    return new Batch()
        .deleteRange(
            KeyRange.of(keys.part(key, firstFreeId(stored)), keys.parts(key).to()));
  }

  private static long firstFreeId(Checkpoint.Parts stored) {
    return stored.positions().stream().mapToLong(id -> id + 1).reduce(FIRST_ID, Math::max);
  }
}
