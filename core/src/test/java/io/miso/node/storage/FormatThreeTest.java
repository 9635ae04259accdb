package io.miso.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.crdt.Dot;
import io.miso.crdt.ORSet;
import io.miso.crdt.Value;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.storage.checkpoint.Checkpoint;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Metadata;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.format.StoredState;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Format 3 has no pages. It stores a large collection in parts, and loads it at startup. */
final class FormatThreeTest {

  private static final CrdtKey SET = NodeOnStorage.set("large");
  private static final Keys KEYS = new Keys(0);

  private final MemoryDisk disk = new MemoryDisk();

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void largeSet_movesIntoPages_andOpensWholeAfterACrashAtAnyWrite(int inJournal)
      throws IOException {
    NodeOnStorage old = new NodeOnStorage(disk.mount());
    for (int i = 0; i < 60; i++) {
      old.addElements(SET, i + "x".repeat(50_000), 1);
    }
    old.storage.commit();
    old.storage.drain(() -> true);
    old.addElements(SET, "late", inJournal);
    old.storage.commit();
    Map<Dot, Value> written = ((ORSet) old.state(SET)).liveDots();
    rewriteInFormatThree(DiskStore.open(disk.mount()));
    List<MemoryDisk> crashes = new ArrayList<>();

    NodeOnStorage node = new NodeOnStorage(new ForwardingDisk(disk.mount()) {
      @Override
      public void commit(Map<Long, byte[]> records, Collection<Long> removed) throws IOException {
        super.commit(records, removed);
        crashes.add(disk.copied());
      }
    });
    node.idle();

    assertThat(Scans.page(node.storage.store(), KEYS.parts(SET), 1).entries()).isEmpty();
    assertThat(crashes).hasSizeGreaterThan(3);
    for (MemoryDisk crashed : crashes) {
      assertThat(Metadata.read(DiskStore.open(crashed.mount())).node().getFormat())
          .isEqualTo(4);
      assertThat(((ORSet) new NodeOnStorage(crashed.mount()).state(SET)).liveDots())
          .hasSize(60 + inJournal)
          .isEqualTo(written);
    }
  }

  @Test
  void start_needsSpaceOnlyForTheChangesOfALargeSet() throws IOException {
    NodeOnStorage old = new NodeOnStorage(disk.mount());
    for (int i = 0; i < 60; i++) {
      old.addElements(SET, i + "x".repeat(50_000), 1);
    }
    old.storage.commit();
    old.storage.drain(() -> true);
    for (int i = 0; i < 25; i++) {
      old.addElements(SET, i + "y".repeat(50_000), 1);
      old.update(SET, new Update.SetRemove(Value.of(i % 3 + "x".repeat(50_000) + 0)));
      old.storage.commit();
    }
    Map<Dot, Value> written = ((ORSet) old.state(SET)).liveDots();
    rewriteInFormatThree(DiskStore.open(disk.mount()));
    long before = disk.written();

    NodeOnStorage node = new NodeOnStorage(disk.mount());

    assertThat(disk.written() - before).isLessThan(30 * 50_000);
    assertThat(((ORSet) node.state(SET)).liveDots()).hasSize(82).isEqualTo(written);
  }

  private static void rewriteInFormatThree(KeyValueStore store) throws IOException {
    Checkpoints checkpoints = new Checkpoints(store, 0);
    Checkpoint paged = requireNonNull(checkpoints.find(SET));
    StoredState stored = checkpoints.load(paged);
    long position = paged.entry().position();
    RecordBuffer body = new RecordBuffer(0);
    new ReplicaCodec().restart().write(body, null, stored.writer(), List.of());
    Checkpoint inParts = new Checkpoint(
        SET,
        Checkpoint.Status.RESIDENT,
        paged.entry(),
        new Checkpoint.Parts(List.of(position), 0, 0, null),
        ByteString.copyFrom(body.toArray()));

    Batch batch = new Batch();
    checkpoints.deleteAll(batch);
    checkpoints.putName(Keys.Name.of(SET), List.of(inParts), batch);
    batch.put(KEYS.resident(SET), paged.entry().encode());
    batch.put(KEYS.part(SET, position), ReplicaCodec.encodePart(stored.state()));
    Metadata metadata = Metadata.read(store);
    new Metadata(
            metadata.head(), metadata.node().toBuilder().setFormat(3).build(), metadata.functions())
        .write(null, batch);
    store.write(batch);
  }
}
