package io.miso.node.storage;

import io.miso.crdt.Crdt;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.recovery.Recovery;
import io.miso.node.storage.space.Headroom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The disk of a simulated machine: committed records survive a restart of its node. Thread-safe. */
public final class MemoryDisk {
  private final TreeMap<Long, byte[]> records = new TreeMap<>();
  private final Map<Long, byte[]> index = new HashMap<>();
  private volatile LongConsumer reads = number -> {};
  private @Nullable Storage opened;
  private int node;
  private long written;
  private long version;
  private boolean restored;
  private boolean full;

  /** Opens the disk for a starting node. Further writes of the previous node are lost, as in a crash. */
  public synchronized Disk mount() {
    return new Mounted(++node);
  }

  /**
   * Opens the storage of a starting node, and clears the {@linkplain #markRestored marker}. The parameters are those of {@link Storage}.
   */
  public synchronized Storage open(boolean strict, NodeId fresh, long nowMs) throws IOException {
    if (restored) {
      // Storage reads the marker only from a data directory, so its recovery step runs here.
      var unused = Recovery.run(Migration.open(mount()), true, fresh, Headroom.UNLIMITED);
      restored = false;
    }
    opened = new Storage(mount(), strict, fresh, nowMs);
    return opened;
  }

  /** Makes the running node's further requests for a commit neither succeed nor fail. */
  public synchronized void stall() {
    Objects.requireNonNull(opened).committedBy(new Storage.Committer() {
      @Override
      public void soon() {}

      @Override
      public void now() {}

      @Override
      public void maintain() {}
    });
  }

  /** Declares the disk to be an old copy, as the file {@code miso.restored} does. */
  public synchronized void markRestored() {
    restored = true;
  }

  /** Returns a copy of the disk, for another machine. */
  public synchronized MemoryDisk copied() {
    MemoryDisk other = new MemoryDisk();
    other.records.putAll(records);
    other.index.putAll(index);
    other.version = version;
    other.restored = restored;
    return other;
  }

  /** Simulates a power loss. */
  public synchronized void crash() {
    node++;
  }

  /** Makes commits fail, or succeed again. */
  public synchronized void full(boolean isFull) {
    full = isFull;
  }

  /** Returns the states that a node would find if it started now. */
  public Map<CrdtKey, Crdt<?>> states() {
    try {
      return new DiskInspection(snapshot()).states();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the CRDTs whose index entries, counts or digest sums disagree with their checkpoints. */
  public List<CrdtKey> notAsIndexed() {
    try {
      return new DiskInspection(snapshot()).notAsIndexed();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads of the snapshot are not reported, and see no later commit. */
  private Disk snapshot() {
    return copied().mount();
  }

  /** Reports the number of each record that is read from now on, except by {@link Disk#read}. */
  public void tellReads(LongConsumer told) {
    reads = told;
  }

  public synchronized boolean isFull() {
    return full;
  }

  /** Returns the total bytes written. */
  public synchronized long written() {
    return written;
  }

  /** Returns the size of the current records in bytes. */
  public synchronized long bytes() {
    return records.values().stream().mapToLong(record -> record.length).sum();
  }

  private synchronized Map<Long, byte[]> copy() {
    return new TreeMap<>(records);
  }

  private synchronized void commit(
      int by,
      Map<Long, byte[]> written,
      Collection<Long> removed,
      Map<Long, byte @Nullable []> entries)
      throws IOException {
    if (by != node) {
      throw new IOException("the machine is off");
    }
    if (full) {
      throw new IOException("no space left");
    }
    written.values().forEach(record -> this.written += record.length);
    entries.forEach((number, entry) ->
        index.compute(number, (same, before) -> records.containsKey(number) ? entry : null));
    written.keySet().forEach(index::remove);
    removed.forEach(index::remove);
    records.putAll(written);
    removed.forEach(records::remove);
    version++;
  }

  private synchronized byte @Nullable [] record(long number) {
    reads.accept(number);
    return records.get(number);
  }

  private synchronized byte @Nullable [] entry(long number) {
    return index.get(number);
  }

  private synchronized long version() {
    return version;
  }

  private final class Mounted implements Disk {
    private final int by;

    /** The index entries that the next commit writes; null for none. */
    private final Map<Long, byte @Nullable []> given = new HashMap<>();

    private Mounted(int by) {
      this.by = by;
    }

    @Override
    public void read(Reader reader) throws IOException {
      for (Map.Entry<Long, byte[]> record : copy().entrySet()) {
        reader.record(record.getKey(), record.getValue());
      }
    }

    @Override
    public void readIndex(IndexReader reader) throws IOException {
      read((number, record) -> {
        byte[] entry = entry(number);
        if (entry == null || !reader.entry(number, entry)) {
          reads.accept(number);
          given.put(number, reader.record(number, record));
        }
      });
    }

    @Override
    public boolean hasRecords() {
      return true;
    }

    @Override
    public byte @Nullable [] record(long number) {
      return MemoryDisk.this.record(number);
    }

    @Override
    public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException {
      commit(written, removed, Map.of());
    }

    @Override
    public void commit(
        Map<Long, byte[]> written, Collection<Long> removed, Map<Long, byte[]> entries)
        throws IOException {
      given.putAll(entries);
      MemoryDisk.this.commit(by, written, removed, given);
      given.clear();
    }

    @Override
    public long version() {
      return MemoryDisk.this.version();
    }

    @Override
    public void close() {
      // No other thread waits for it.
    }
  }
}
