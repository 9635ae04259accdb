package io.miso.node.storage;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.node.storage.store.MvBytes;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.type.DataType;
import org.h2.mvstore.type.LongDataType;

/**
 * Reads the file of storage format 1, an H2 MVStore of numbered records, and never changes it. Each
 * record starts with a checksum, and the file has the sum of all checksums.
 */
final class FormatOneFile implements Migration.Source, AutoCloseable {
  private static final Hasher64 XXH3 = Hashing.xxh3_64();
  private static final int CACHE_MEGABYTES = 1;
  private static final long SUM_OF_RECORDS = 0;

  /** The sum of the records for which the index is valid. */
  private static final long SUM_WHEN_INDEXED = 1;

  /** Added to the number of an index block, the key of the block's invalidated entries. */
  private static final long INVALIDATED = Long.MIN_VALUE / 2;

  private final Path path;
  private final MVStore store;

  private long cachedBlock = -1;
  private long indexedInBlock;

  private FormatOneFile(Path path, MVStore store) {
    this.path = path;
    this.store = store;
  }

  /** @param lastCommit the commit that the lock file names */
  static FormatOneFile open(Path path, long lastCommit) throws IOException {
    if (Files.size(path) == 0) {
      throw DiskException.damaged(path, "empty", null);
    }
    MVStore store = guarded(
        path,
        () -> new MVStore.Builder()
            .fileName(path.toString())
            .readOnly()
            .cacheSize(CACHE_MEGABYTES)
            .open());
    if (store.getCurrentVersion() < lastCommit) {
      store.closeImmediately();
      throw DiskException.damaged(path, "its last commits are missing", null);
    }
    return new FormatOneFile(path, store);
  }

  @Override
  public long version() {
    return store.getCurrentVersion();
  }

  @Override
  public long count() throws IOException {
    return guarded(path, () -> map("records", MvBytes.INSTANCE).sizeAsLong());
  }

  @Override
  public void read(Disk.Reader reader) throws IOException {
    long missing = guarded(
        path, () -> Objects.requireNonNull(map("sums", LongDataType.INSTANCE).get(SUM_OF_RECORDS)));
    Cursor<Long, byte[]> cursor =
        guarded(path, () -> map("records", MvBytes.INSTANCE).cursor(null));
    while (guarded(path, cursor::hasNext)) {
      long number = guarded(path, cursor::next);
      byte[] record = checked("record ", number, cursor.getValue());
      missing -= ByteBuffer.wrap(cursor.getValue()).getLong();
      reader.record(number, record);
    }
    if (missing != 0) {
      throw DiskException.damaged(path, "records are missing", null);
    }
  }

  /** An index block covers 64 numbers. Its second word has a bit for each record with an entry. */
  @Override
  public boolean isIndexed(long number) throws IOException {
    long block = number / Long.SIZE;
    if (block != cachedBlock) {
      MVMap<Long, Long> sums = guarded(path, () -> map("sums", LongDataType.INSTANCE));
      boolean isValid =
          guarded(path, () -> Objects.equals(sums.get(SUM_WHEN_INDEXED), sums.get(SUM_OF_RECORDS)));
      indexedInBlock = isValid ? indexWord(block, 1) & ~indexWord(INVALIDATED + block, 0) : 0;
      cachedBlock = block;
    }
    return (indexedInBlock >>> (number % Long.SIZE) & 1) != 0;
  }

  private long indexWord(long key, int word) throws DiskException {
    Optional<byte[]> stored =
        guarded(path, () -> Optional.ofNullable(map("index", MvBytes.INSTANCE).get(key)));
    return stored.isEmpty()
        ? 0
        : ByteBuffer.wrap(checked("index block ", key, stored.get())).getLong(word * Long.BYTES);
  }

  private byte[] checked(String kind, long number, byte[] stored) throws DiskException {
    byte[] content = Arrays.copyOfRange(stored, Math.min(Long.BYTES, stored.length), stored.length);
    if (stored.length < Long.BYTES
        || ByteBuffer.wrap(stored).getLong()
            != XXH3.hashLongLongToLong(number, XXH3.hashBytesToLong(content))) {
      throw DiskException.damaged(path, kind + number + " has a wrong checksum", null);
    }
    return content;
  }

  private <V> MVMap<Long, V> map(String name, DataType<V> type) {
    return store.openMap(
        name, new MVMap.Builder<Long, V>().keyType(LongDataType.INSTANCE).valueType(type));
  }

  /** MVStore reports damage by various unchecked exceptions, and by assertions if they are enabled. */
  private static <T> T guarded(Path path, Supplier<T> step) throws DiskException {
    try {
      return step.get();
    } catch (RuntimeException | AssertionError e) {
      if (e.getCause() instanceof IOException && !(e.getCause() instanceof EOFException)) {
        throw DiskException.notWritable(path, e);
      }
      throw DiskException.damaged(path, "invalid file structure", e);
    }
  }

  @Override
  public void close() {
    store.closeImmediately();
  }
}
