package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.storage.checkpoint.CheckpointBatch;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.checkpoint.ChunkWriter;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.store.Batch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A large map is stored in parts of bounded size. */
final class ChunkedCheckpointCoreTest {
  private static final CrdtKey MAP = new CrdtKey(NodeOnStorage.OBJECT, "large", CrdtType.OR_MAP);

  private final MemoryDisk disk = new MemoryDisk();

  @Test
  void stateAndLaterDelta_haveNoLargePart_andLoadUnchanged() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    grow(node, "a", 80);
    grow(node, "b", 30);
    node.update(MAP, new Update.MapRemove(Value.of("a3")));
    grow(node, "c", 1);

    assertThat(partSizes(node))
        .hasSizeGreaterThan(5)
        .allMatch(size -> size <= ChunkWriter.CHUNK_WEIGHT);
    assertThat((Object) new NodeOnStorage(disk.mount()).state(MAP)).isEqualTo(node.state(MAP));
  }

  @Test
  void crashBeforeTheLastBatch_keepsTheOldCheckpoint_andFreesTheNewChunks() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    grow(node, "a", 50);
    List<Integer> before = partSizes(node);

    CrdtHandle replica = Objects.requireNonNull(node.objects.table().here(MAP));
    new CheckpointBatch(checkpoints(node), new Batch())
        .put(MAP, replica.durable(), List.of(), null, replica.number());
    assertThat(partSizes(node)).hasSize(2 * before.size());

    NodeOnStorage restarted = new NodeOnStorage(disk.mount());
    assertThat(partSizes(restarted)).isEqualTo(before);
    assertThat((Object) restarted.state(MAP)).isEqualTo(node.state(MAP));
  }

  @Test
  void deletion_freesAllChunks() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    grow(node, "a", 50);

    node.update(MAP, new Update.Delete());
    node.storage.commit();

    assertThat(partSizes(node)).isEmpty();
  }

  private static void grow(NodeOnStorage node, String letter, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      node.update(
          MAP,
          new Update.MapUpdate(
              new Field(Value.of(letter + i), CrdtType.OR_SET),
              new Update.SetAdd(Value.of(letter.repeat(50_000)))));
    }
    node.storage.commit();
    node.storage.drain(() -> true);
  }

  private static Checkpoints checkpoints(NodeOnStorage node) {
    return ((LifeStorage) node.storage.node().durability()).checkpoints;
  }

  private static List<Integer> partSizes(NodeOnStorage node) throws IOException {
    List<Integer> sizes = new ArrayList<>();
    Scans.forEach(
        node.storage.store(),
        Keys.ofAllLives(Keys.Family.PART),
        (key, part) -> sizes.add(part.length));
    return sizes;
  }
}
