package io.miso.node.storage;

import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.DamageException;
import io.miso.node.storage.store.KeyRange;
import io.miso.node.storage.store.KeyValueStore;
import io.miso.node.storage.store.Loss;
import io.miso.node.storage.store.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A {@link KeyValueStore} on a {@link Disk}, with one record per key. Keys stay in the heap; values do too unless the disk {@link Disk#hasRecords
 * reads single records}. One batch is one commit. The store starts no thread, so simulations stay deterministic.
 *
 * <p>A damaged record stays on the disk until {@link #clearLoss}. That is how the loss survives a restart.
 */
public final class DiskStore implements KeyValueStore {

  /** Lower numbers belong to storage format 1. */
  static final long FIRST_NUMBER = 1L << 40;

  /** The record that holds a key, and its content if the disk cannot read it again. */
  private record Slot(long number, @Nullable DiskEntry cached) {}

  private final Disk disk;
  private final List<Long> formatOneRecords = new ArrayList<>();
  private final List<Long> damagedRecords = new ArrayList<>();
  private volatile NavigableMap<byte[], Slot> slots = newIndex();
  private volatile Loss loss = Loss.NONE;

  /** Set while it is unknown whether the disk has the last commit. */
  private volatile boolean stale;

  private volatile boolean closed;
  private long nextNumber = FIRST_NUMBER;

  private DiskStore(Disk disk) {
    this.disk = disk;
  }

  /** Reads the disk without writing to it. Closing the store closes the disk. */
  public static DiskStore open(Disk disk) throws IOException {
    DiskStore store = new DiskStore(disk);
    store.load();
    return store;
  }

  /** Returns whether the disk has records of storage format 1, which this store ignores. */
  public synchronized boolean hasFormatOneRecords() {
    return !formatOneRecords.isEmpty();
  }

  /** Writes a batch and removes all records of storage format 1, in one commit. */
  public synchronized void replaceFormatOneRecords(Batch batch) throws IOException {
    requireCurrent();
    commit(batch, formatOneRecords);
    formatOneRecords.clear();
  }

  @Override
  public synchronized byte @Nullable [] get(byte[] key) throws IOException {
    requireCurrent();
    Slot slot = slots.get(key);
    return slot == null ? null : value(key, slot);
  }

  @Override
  public boolean mayContain(byte[] key) {
    return stale || closed || slots.containsKey(key);
  }

  @Override
  public synchronized void scan(KeyRange range, Visitor visitor) throws IOException {
    requireCurrent();
    for (Map.Entry<byte[], Slot> entry : slots.tailMap(range.from(), true).entrySet()) {
      byte[] key = entry.getKey();
      if (!range.contains(key) || !visitor.visit(key, value(key, entry.getValue()))) {
        return;
      }
    }
  }

  @Override
  public synchronized void write(Batch batch) throws IOException {
    requireCurrent();
    commit(batch, List.of());
  }

  @Override
  public synchronized Loss salvage() throws IOException {
    requireCurrent();
    load();
    return loss;
  }

  @Override
  public Loss loss() {
    return loss;
  }

  @Override
  public synchronized void clearLoss() throws IOException {
    requireCurrent();
    if (!damagedRecords.isEmpty()) {
      commit(new Batch(), damagedRecords);
      damagedRecords.clear();
    }
    loss = Loss.NONE;
  }

  @Override
  public Snapshot snapshot() throws IOException {
    throw new IOException("this node stores its data on a custom Disk, not in a data directory");
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      disk.close();
    }
  }

  private void requireCurrent() throws IOException {
    if (closed) {
      throw new IOException("the store is closed");
    }
    if (stale) {
      load();
    }
  }

  private void load() throws IOException {
    NavigableMap<byte[], Slot> found = newIndex();
    List<KeyRange> lost = new ArrayList<>();
    formatOneRecords.clear();
    damagedRecords.clear();
    disk.read((number, record) -> {
      if (number < FIRST_NUMBER) {
        formatOneRecords.add(number);
        return;
      }
      nextNumber = Math.max(nextNumber, number + 1);
      DiskEntry entry = new DiskEntry(record);
      byte[] key = entry.key();
      if (key != null && entry.value() != null) {
        found.put(key, slot(number, entry));
      } else {
        damagedRecords.add(number);
        lost.add(key == null ? KeyRange.ALL : KeyRange.only(key));
      }
    });
    if (!stale) {
      // No commit is in doubt, so a record that has disappeared was lost.
      slots.keySet().stream()
          .filter(key -> !found.containsKey(key))
          .forEach(key -> lost.add(KeyRange.only(key)));
    }
    loss = loss.plus(new Loss(lost, false));
    slots = found;
    stale = false;
  }

  private byte[] value(byte[] key, Slot slot) throws IOException {
    DiskEntry entry = slot.cached();
    if (entry == null) {
      byte[] record = disk.record(slot.number());
      entry = new DiskEntry(record == null ? new byte[0] : record);
    }
    byte[] value = entry.value();
    if (value == null || !Arrays.equals(entry.key(), key)) {
      throw new DamageException("record " + slot.number() + " is damaged or missing", null);
    }
    return value;
  }

  private void commit(Batch batch, Collection<Long> alsoRemoved) throws IOException {
    NetChanges changes = new NetChanges();
    batch.applyTo(changes);
    Map<Long, byte[]> written = new TreeMap<>();
    List<Long> removed = new ArrayList<>(alsoRemoved);
    NavigableMap<byte[], Slot> added = new TreeMap<>(Arrays::compareUnsigned);
    changes.values.forEach((key, value) -> {
      Slot before = slots.get(key);
      if (value != null) {
        long number = before == null ? nextNumber++ : before.number();
        DiskEntry entry = DiskEntry.of(key, value);
        written.put(number, entry.record());
        added.put(key, slot(number, entry));
      } else if (before != null) {
        removed.add(before.number());
      }
    });
    boolean committed = false;
    try {
      disk.commit(written, removed);
      committed = true;
    } finally {
      stale = !committed;
    }
    slots.putAll(added);
    changes.values.forEach((key, value) -> {
      if (value == null) {
        slots.remove(key);
      }
    });
  }

  private Slot slot(long number, DiskEntry entry) {
    return new Slot(number, disk.hasRecords() ? null : entry);
  }

  private static NavigableMap<byte[], Slot> newIndex() {
    return new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
  }

  /** The final value of each key that a batch changes; null for a deleted key. */
  private final class NetChanges implements Batch.Target {
    final NavigableMap<byte[], byte @Nullable []> values = new TreeMap<>(Arrays::compareUnsigned);

    @Override
    public void put(byte[] key, byte[] value) {
      values.put(key, value);
    }

    @Override
    public void delete(byte[] key) {
      values.put(key, null);
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
      values.subMap(from, to).clear();
      slots.subMap(from, to).keySet().forEach(this::delete);
    }
  }
}
