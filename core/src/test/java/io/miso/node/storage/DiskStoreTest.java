package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.DamageException;
import io.miso.node.storage.store.KeyRange;
import io.miso.node.storage.store.Loss;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What {@link DiskStore} does beyond the contract that all stores share. */
final class DiskStoreTest {
  private static final byte[] A = {'a'};
  private static final byte[] B = {'b'};

  private final Disk disk = new MemoryDisk().mount();

  @Test
  void damagedValue_losesItsKeyOnly_untilTheLossIsCleared() throws IOException {
    DiskStore store = DiskStore.open(disk);
    store.write(new Batch().put(A, A).put(B, B));
    flipInFirstRecord(-1);

    assertThatThrownBy(() -> store.get(A)).isInstanceOf(DamageException.class);
    assertThat(store.salvage()).isEqualTo(Loss.of(KeyRange.only(A)));
    assertThat(store.get(B)).isEqualTo(B);
    assertThat(DiskStore.open(disk).loss()).isEqualTo(store.loss());

    store.clearLoss();
    assertThat(DiskStore.open(disk).loss()).isEqualTo(Loss.NONE);
  }

  @Test
  void damagedKey_mayBeAnyKey() throws IOException {
    DiskStore.open(disk).write(new Batch().put(A, A));
    flipInFirstRecord(Integer.BYTES);

    assertThat(DiskStore.open(disk).loss()).isEqualTo(Loss.of(KeyRange.ALL));
  }

  @Test
  void commitThatFailedButTookEffect_isSeenByTheNextCall() throws IOException {
    DiskStore.open(disk).write(new Batch().put(A, A));
    DiskStore store = DiskStore.open(new ForwardingDisk(disk) {
      @Override
      public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException {
        super.commit(written, removed);
        throw new IOException("fsync failed");
      }
    });

    assertThatThrownBy(() -> store.write(new Batch().delete(A).put(B, B)))
        .hasMessage("fsync failed");

    assertThat(store.mayContain(B)).isTrue();
    assertThat(store.get(A)).isNull();
    assertThat(store.get(B)).isEqualTo(B);
    assertThat(store.loss()).isEqualTo(Loss.NONE);
  }

  @Test
  void formatOneRecords_areReplacedInOneCommit() throws IOException {
    disk.commit(Map.of(0L, A, 7L, B), List.of());
    DiskStore store = DiskStore.open(disk);
    assertThat(store.hasFormatOneRecords()).isTrue();

    store.replaceFormatOneRecords(new Batch().put(A, B));

    assertThat(disk.version()).isEqualTo(2);
    assertThat(DiskStore.open(disk).hasFormatOneRecords()).isFalse();
    assertThat(DiskStore.open(disk).get(A)).isEqualTo(B);
  }

  /** A negative position counts from the end. */
  private void flipInFirstRecord(int position) throws IOException {
    TreeMap<Long, byte[]> records = new TreeMap<>();
    disk.read(records::put);
    byte[] record = records.firstEntry().getValue().clone();
    record[Math.floorMod(position, record.length)] ^= 1;
    disk.commit(Map.of(records.firstKey(), record), List.of());
  }
}
