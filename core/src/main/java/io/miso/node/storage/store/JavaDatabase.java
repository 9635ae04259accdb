package io.miso.node.storage.store;

import io.miso.node.storage.store.KeyValueStore.Visitor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;

/**
 * {@link ChainedEntry Chained entries} in a file of H2's MVStore. One call runs at a time.
 *
 * <p>The file only grows, until {@link DirectoryStore} replaces it with a compact copy. That avoids two faults of MVStore 2.4.240: a power loss can
 * break a file whose space is reused, and commit ids collide after 2^26 commits.
 */
final class JavaDatabase implements Database {
  private static final int CACHE_MEGABYTES = 4;
  private static final int SAMPLED_ENTRIES = 16;
  private static final long SPARE_BYTES = 8 << 20;

  /** Each commit costs heap until the file is replaced. */
  private static final long MAX_COMMITS = 50_000;

  /** The bytes that an entry takes in the file besides its key, twice, and its value. */
  private static final int ENTRY_OVERHEAD_BYTES = 16;

  /** A call of MVStore, which may throw anything if the file is damaged. */
  private interface Call<T> {
    T run() throws DamageException;
  }

  private final Path file;
  private MVStore store;
  private MVMap<byte[], byte[]> map;

  /** The estimated size of a compact copy. It is the value of the head entry. */
  private long liveBytes;

  private JavaDatabase(Path file, MVStore store) {
    this.file = file;
    this.store = store;
    this.map = openMap(store);
  }

  static JavaDatabase open(Path file, boolean readOnly) throws IOException {
    // A lack of permissions or file handles must not be taken for damage.
    new RandomAccessFile(file.toFile(), readOnly ? "r" : "rw").close();
    MVStore store = openStore(file, readOnly);
    try {
      return new JavaDatabase(file, store);
    } catch (RuntimeException | AssertionError e) {
      store.closeImmediately();
      throw damage(e);
    }
  }

  private static MVStore openStore(Path file, boolean readOnly) throws IOException {
    MVStore.Builder builder = new MVStore.Builder()
        .fileName(PlainFilePath.nameOf(file))
        .cacheSize(CACHE_MEGABYTES)
        .autoCommitDisabled()
        .autoCommitBufferSize(0);
    try {
      MVStore store = (readOnly ? builder.readOnly() : builder).open();
      store.setReuseSpace(false);
      return store;
    } catch (RuntimeException | AssertionError e) {
      throw readOnly ? damage(e) : writeFailure(e);
    }
  }

  private static MVMap<byte[], byte[]> openMap(MVStore store) {
    return store.openMap(
        "entries",
        new MVMap.Builder<byte[], byte[]>().keyType(MvBytes.INSTANCE).valueType(MvBytes.INSTANCE));
  }

  /** Starts the chain in a new file. */
  synchronized void initialize() throws IOException {
    save(new ChainedEntry(ChainedEntry.HEAD, ChainedEntry.HEAD, new byte[Long.BYTES]));
    write(new Batch());
  }

  @Override
  public synchronized byte @Nullable [] get(byte[] key) throws IOException {
    ChainedEntry entry = floor(key);
    return key.length > 0 && Arrays.equals(entry.key, key) ? entry.value : null;
  }

  @Override
  public boolean mayContain(byte[] key) {
    return true;
  }

  @Override
  public synchronized void scan(KeyRange range, Visitor visitor) throws IOException {
    ChainedEntry entry = floor(range.from());
    while (entry.key.length == 0
        || !range.contains(entry.key)
        || visitor.visit(entry.key, entry.value)) {
      if (entry.isLast() || !range.contains(entry.next)) {
        return;
      }
      entry = entry(entry.next);
    }
  }

  @Override
  public synchronized long estimateBytes(KeyRange range) throws IOException {
    long first = rank(range.from());
    long count = rank(Objects.requireNonNull(range.to())) - first;
    long samples = Math.min(count, SAMPLED_ENTRIES);
    long bytes = 0;
    for (long i = 0; i < samples; i++) {
      ChainedEntry entry = entryAt(first + i * count / samples);
      bytes += size(entry.key, entry.value) * count / samples;
    }
    return bytes;
  }

  /** Returns the number of entries before a key. */
  private long rank(byte[] key) throws DamageException {
    long index = read(() -> map.getKeyIndex(key));
    return index < 0 ? -index - 1 : index;
  }

  @Override
  public synchronized void write(Batch batch) throws IOException {
    boolean written = false;
    try {
      liveBytes = ByteBuffer.wrap(entry(ChainedEntry.HEAD).value).getLong();
      batch.applyTo(new Changes());
      byte[] size = ByteBuffer.allocate(Long.BYTES).putLong(liveBytes).array();
      save(new ChainedEntry(ChainedEntry.HEAD, entry(ChainedEntry.HEAD).next, size));
      store.commit();
      store.sync();
      written = true;
    } catch (RuntimeException | AssertionError e) {
      throw writeFailure(e);
    } finally {
      if (!written) {
        discardUncommitted();
      }
    }
  }

  /** MVStore closes itself if a write fails, but reads must continue. */
  private void discardUncommitted() throws IOException {
    store.closeImmediately();
    store = openStore(file, true);
    map = read(() -> openMap(store));
  }

  @Override
  public synchronized long sequence() {
    return store.getCurrentVersion();
  }

  @Override
  public synchronized long reclaimableBytes() {
    long garbage = file.toFile().length() - liveBytes;
    boolean worthwhile = garbage > liveBytes + SPARE_BYTES || sequence() > MAX_COMMITS;
    return worthwhile ? Math.max(1, garbage) : 0;
  }

  @Override
  public void reclaim() {
    // Only a copy frees space.
  }

  @Override
  public synchronized void checkpoint(Path directory, FileCopies copies) throws IOException {
    Files.copy(file, directory.resolve(file.getFileName()));
  }

  /** Does not mark the file as closed cleanly, so every start takes the same path through MVStore's recovery. */
  @Override
  public synchronized void close() {
    store.closeImmediately();
  }

  /** Returns the number of entries that the file claims to have, limited to what it can hold. */
  synchronized long claimedEntries() {
    return Math.min(map.sizeAsLong(), file.toFile().length() / Long.BYTES);
  }

  /** Returns an entry by its position, which works even if the chain is broken before it. */
  synchronized ChainedEntry entryAt(long index) throws DamageException {
    return read(() -> entry(map.getKey(index)));
  }

  private ChainedEntry entry(byte @Nullable [] key) throws DamageException {
    return read(() -> ChainedEntry.decode(key, key == null ? null : map.get(key)));
  }

  private ChainedEntry floor(byte[] key) throws DamageException {
    ChainedEntry entry = read(() -> entry(map.floorKey(key)));
    if (!entry.isFloorOf(key)) {
      throw new DamageException("an entry is missing", null);
    }
    return entry;
  }

  private void save(ChainedEntry entry) {
    map.put(entry.key, entry.encode());
  }

  private static <T> T read(Call<T> call) throws DamageException {
    try {
      return call.run();
    } catch (RuntimeException | AssertionError e) {
      throw damage(e);
    }
  }

  private static DamageException damage(Throwable failure) {
    return new DamageException("invalid file structure", failure);
  }

  private static IOException writeFailure(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof MVStoreException e
          && e.getErrorCode() == DataUtils.ERROR_WRITING_FAILED) {
        return new IOException(e.getMessage(), failure);
      }
    }
    return damage(failure);
  }

  private static long size(byte[] key, byte[] value) {
    return 2L * key.length + value.length + ENTRY_OVERHEAD_BYTES;
  }

  /** Applies changes and keeps the chain intact. */
  private final class Changes implements Batch.Target {
    @Override
    public void put(byte[] key, byte[] value) throws DamageException {
      ChainedEntry before = floor(key);
      if (Arrays.equals(before.key, key)) {
        liveBytes -= size(key, before.value);
      } else {
        save(before.withNext(key));
      }
      save(new ChainedEntry(key, before.next, value));
      liveBytes += size(key, value);
    }

    @Override
    public void delete(byte[] key) throws DamageException {
      deleteRange(key, KeyRange.successor(key));
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) throws DamageException {
      ChainedEntry before = floor(from);
      if (from.length > 0 && Arrays.equals(before.key, from)) {
        before = entry(map.lowerKey(from));
        if (!Arrays.equals(before.next, from)) {
          throw new DamageException("an entry is missing", null);
        }
      }
      byte[] next = before.next;
      while (next.length > 0 && Arrays.compareUnsigned(next, to) < 0) {
        ChainedEntry deleted = ChainedEntry.decode(next, map.remove(next));
        liveBytes -= size(deleted.key, deleted.value);
        next = deleted.next;
      }
      if (!Arrays.equals(next, before.next)) {
        save(before.withNext(next));
      }
    }
  }
}
