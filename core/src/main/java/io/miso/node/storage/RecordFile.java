package io.miso.node.storage;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.surroundings.OwnerAlone;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;
import org.h2.mvstore.type.DataType;
import org.h2.mvstore.type.LongDataType;
import org.jspecify.annotations.Nullable;

/**
 * Records in an open file of H2's MVStore, which checks where its pages are and not what is in them. So each record has a checksum, and the
 * sum of all checksums is part of each commit: records that are missing, or come from an earlier commit, show in it.
 *
 * <p>Beside them are the blocks of an index, checked in the same way. Each commit tells of which sum of the records that is the index. So it shows where a release that
 * has no index wrote to the file; then the index is made anew.
 *
 * <p>After a failure the file is of no use but to be closed.
 */
final class RecordFile implements AutoCloseable {
  private static final Hasher64 XXH3 = Hashing.xxh3_64();
  private static final int PAGE_BYTES = 4 * 1024;
  private static final String RECORDS = "records";
  private static final String SUMS = "sums";
  private static final String INDEX = "index";
  private static final long SUM = 0;
  private static final long INDEXED_SUM = 1;
  private static final long SUM_OF_INDEX = 2;

  /** Added to the number of a block, the key of which of its entries are void: below those of all blocks. */
  private static final long VOIDS = Long.MIN_VALUE / 2;

  private static final String BROKEN = "invalid file structure";

  /** To see what compaction would gain takes a look at all chunks: not after each small commit. */
  private static final int WORTH_A_LOOK_BYTES = 64 * 1024;

  private static final int INDEXED_AT_ONCE = 2 << 20;

  /** What is read again soon is in memory anyway. */
  private static final int CACHE_MEGABYTES = 1;

  private static final int REMEMBERED = 4096;
  private static final long NONE = Long.MIN_VALUE;

  private final Path path;
  private final ForcedFileStore file;
  private final MVStore store;
  private final Checked records;
  private final Checked index;
  private final MVMap<Long, Long> sums;
  private final Compaction compaction;

  /** Numbers of records that were written lately and have no entry, each at its place: to write one of them again changes nothing in the index. */
  private final long[] withoutEntry =
      LongStream.generate(() -> NONE).limit(REMEMBERED).toArray();

  /** Whether the index is that of the records. */
  private volatile boolean isIndexed;

  /** Whether a commit came since the last look at what compaction would gain. */
  private boolean isNew;

  /** Bytes that were written or freed since there was nothing to gain. */
  private long changedBytes = WORTH_A_LOOK_BYTES;

  private RecordFile(Path path, ForcedFileStore file) {
    this.path = path;
    this.file = file;
    boolean opened = false;
    try {
      store = store(file);
      sums = map(store, SUMS, LongDataType.INSTANCE);
      records = new Checked(RECORDS, "record ", sum(SUM));
      index = new Checked(INDEX, "index block ", sum(SUM_OF_INDEX));
      isIndexed = sum(INDEXED_SUM) == records.sum;
      compaction = new Compaction(file, List.of(records.map, index.map));
      opened = true;
    } finally {
      // A store that finds damage does not always close it.
      if (!opened) {
        file.close();
      }
    }
  }

  private static <V> MVMap<Long, V> map(MVStore store, String name, DataType<V> type) {
    return store.openMap(
        name, new MVMap.Builder<Long, V>().keyType(LongDataType.INSTANCE).valueType(type));
  }

  /** Makes a file without records. */
  static void create(Path path) throws IOException {
    Files.deleteIfExists(path);
    Files.createFile(path, OwnerAlone.with("rw-------"));
    try (RecordFile created = guarded(path, () -> new RecordFile(path, file(path)))) {
      created.commit(Map.of(), List.of(), Map.of());
    }
  }

  static RecordFile open(Path path) throws DiskException {
    RecordFile file = guarded(path, () -> new RecordFile(path, file(path)));
    boolean ours = false;
    try {
      ours = guarded(path, () -> file.sums.containsKey(SUM));
    } finally {
      if (!ours) {
        file.close();
      }
    }
    if (!ours) {
      throw DiskException.damaged(path, "not a MISO data file", null);
    }
    return file;
  }

  private static ForcedFileStore file(Path path) {
    ForcedFileStore file = new ForcedFileStore(Map.of("cacheSize", CACHE_MEGABYTES));
    file.open(path.toString(), false, null);
    return file;
  }

  private static MVStore store(ForcedFileStore file) {
    MVStore store = new MVStore.Builder()
        .adoptFileStore(file)
        .autoCommitDisabled()
        // A commit writes each page that it touches. Of the usual 16 KB it takes half as long
        // again.
        .pageSplitSize(PAGE_BYTES)
        // Else a large commit becomes several.
        .autoCommitBufferSize(0)
        .open();
    // A commit is on disk before the next begins, so what it replaced need not be kept. Zero would
    // do the same by the clock.
    store.setRetentionTime(-1);
    store.setVersionsToKeep(0);
    file.opened();
    return store;
  }

  /** Rises with each commit. */
  long version() {
    return store.getCurrentVersion();
  }

  void read(Disk.Reader reader) throws IOException {
    records.read(reader);
  }

  void readIndex(Disk.IndexReader reader) throws IOException {
    Arrays.fill(withoutEntry, NONE);
    if (isIndexed) {
      Map<Long, byte[]> voids = new HashMap<>();
      index.read((key, bytes) -> {
        if (key < VOIDS / 2) {
          voids.put(key - VOIDS, bytes);
        } else {
          readBlock(key, new IndexBlock(bytes, voids.remove(key)), reader);
        }
      });
    } else {
      indexAnew(reader);
    }
  }

  private void readBlock(long block, IndexBlock entries, Disk.IndexReader reader)
      throws IOException {
    for (int slot = 0; slot < IndexBlock.NUMBERS; slot++) {
      long number = block * IndexBlock.NUMBERS + slot;
      byte[] entry = entries.entry(number);
      if (entries.has(number) && (entry == null || !reader.entry(number, entry))) {
        entries.put(number, reader.record(number, Objects.requireNonNull(record(number))));
      }
    }
    keep(block, entries);
  }

  /** In several commits, as one takes twice its size of the heap. None comes before all records were found sound, and it is their index only after the last. */
  private void indexAnew(Disk.IndexReader reader) throws IOException {
    read((number, record) -> {});
    guarded(path, index::clear);
    Map<Long, IndexBlock> last = new HashMap<>();
    records.read((number, record) -> {
      if (!last.containsKey(IndexBlock.blockOf(number))) {
        keep(last);
        last.clear();
        if (store.getUnsavedMemory() > INDEXED_AT_ONCE) {
          guarded(path, this::commit);
        }
      }
      last.computeIfAbsent(IndexBlock.blockOf(number), block -> new IndexBlock(null, null))
          .put(number, reader.record(number, record));
    });
    keep(last);
    isIndexed = true;
  }

  private void keep(Map<Long, IndexBlock> blocks) throws DiskException {
    for (Map.Entry<Long, IndexBlock> block : blocks.entrySet()) {
      keep(block.getKey(), block.getValue());
    }
  }

  /** Has the next commit write what changed of a block. */
  private void keep(long number, IndexBlock block) throws DiskException {
    guarded(path, () -> {
      byte[] voids = block.newVoids();
      if (block.isChanged()) {
        index.put(number, block.bytes());
        index.put(VOIDS + number, null);
      } else if (voids != null) {
        index.put(VOIDS + number, voids);
      }
      return block;
    });
  }

  private long sum(long which) {
    return sums.getOrDefault(which, 0L);
  }

  /** By any thread: what it reads of the file is not written over until it is done. */
  byte @Nullable [] record(long number) throws DiskException {
    byte[] record = records.get(number);
    // A commit takes a record out of the index first, and nobody asks for a new one before its end.
    if (record == null && isIndexed && block(IndexBlock.blockOf(number)).has(number)) {
      throw DiskException.damaged(path, "record " + number + " is missing", null);
    }
    return record;
  }

  void commit(Map<Long, byte[]> written, Collection<Long> removed, Map<Long, byte[]> entries)
      throws DiskException {
    if (isIndexed) {
      changeIndex(written.keySet(), removed, entries);
    }
    guarded(path, () -> {
      removed.forEach(number -> records.put(number, null));
      written.forEach((number, record) -> records.put(number, Objects.requireNonNull(record)));
      commit();
      changedBytes += file.lastBytes();
      isNew = true;
      return written;
    });
  }

  private void changeIndex(
      Collection<Long> written, Collection<Long> removed, Map<Long, byte[]> entries)
      throws DiskException {
    Map<Long, List<Consumer<IndexBlock>>> changes = new TreeMap<>();
    LongFunction<List<Consumer<IndexBlock>>> of = number -> {
      withoutEntry[place(number)] = NONE;
      return changes.computeIfAbsent(IndexBlock.blockOf(number), block -> new ArrayList<>());
    };
    entries.forEach((number, entry) -> of.apply(number).add(block -> block.index(number, entry)));
    removed.forEach(number -> of.apply(number).add(block -> block.remove(number)));
    for (long number : written) {
      if (withoutEntry[place(number)] != number) {
        of.apply(number).add(block -> block.put(number, null));
        withoutEntry[place(number)] = number;
      }
    }
    // One at a time: unpacked, a block takes more memory than a page of records.
    for (Map.Entry<Long, List<Consumer<IndexBlock>>> ofBlock : changes.entrySet()) {
      IndexBlock block = block(ofBlock.getKey());
      ofBlock.getValue().forEach(change -> change.accept(block));
      keep(ofBlock.getKey(), block);
    }
  }

  private static int place(long number) {
    return Math.floorMod(number, REMEMBERED);
  }

  private IndexBlock block(long number) throws DiskException {
    return new IndexBlock(index.get(number), index.get(VOIDS + number));
  }

  private long commit() {
    sums.put(SUM, records.sum);
    if (isIndexed) {
      sums.put(INDEXED_SUM, records.sum);
      sums.put(SUM_OF_INDEX, index.sum);
    }
    file.beforeCommit();
    store.commit();
    store.sync();
    return records.sum;
  }

  /**
   * Makes the file smaller by one step, which is a commit of its own.
   *
   * @param inPlace whether the file must not grow meanwhile
   * @return whether there was anything to gain
   */
  boolean compact(boolean inPlace) throws DiskException {
    return guarded(path, () -> {
      if (changedBytes < WORTH_A_LOOK_BYTES && !inPlace) {
        return false;
      }
      if (isNew) {
        isNew = false;
        compaction.committed();
      }
      boolean gains = compaction.begin(inPlace);
      if (gains) {
        commit();
      } else {
        changedBytes = 0;
      }
      return gains;
    });
  }

  /** Bytes under numbers, each behind its checksum. */
  private final class Checked {
    private final MVMap<Long, byte[]> map;
    private final String one;

    /** Of all checksums. */
    private long sum;

    /** @param one what one is called */
    private Checked(String name, String one, long sum) {
      this.map = map(store, name, RecordType.INSTANCE);
      this.one = one;
      this.sum = sum;
    }

    void read(Disk.Reader reader) throws IOException {
      Cursor<Long, byte[]> cursor = guarded(path, () -> map.cursor(null));
      long missing = sum;
      while (guarded(path, cursor::hasNext)) {
        long number = guarded(path, cursor::next);
        byte[] bytes = checked(number, cursor.getValue());
        missing -= ByteBuffer.wrap(cursor.getValue()).getLong();
        reader.record(number, bytes);
      }
      if (missing != 0) {
        throw DiskException.damaged(path, "records are missing", null);
      }
    }

    byte @Nullable [] get(long number) throws DiskException {
      Optional<byte[]> stored = guarded(path, () -> {
        MVStore.TxCounter reading = store.registerVersionUsage();
        try {
          return Optional.ofNullable(map.get(number));
        } finally {
          store.deregisterVersionUsage(reading);
        }
      });
      return stored.isPresent() ? checked(number, stored.get()) : null;
    }

    private byte[] checked(long number, byte[] stored) throws DiskException {
      byte[] bytes = Arrays.copyOfRange(stored, Math.min(Long.BYTES, stored.length), stored.length);
      if (stored.length < Long.BYTES
          || ByteBuffer.wrap(stored).getLong() != checksum(number, bytes)) {
        throw DiskException.damaged(path, one + number + " has a wrong checksum", null);
      }
      return bytes;
    }

    /** @param bytes null removes what is there */
    void put(long number, byte @Nullable [] bytes) {
      byte[] replaced;
      if (bytes == null) {
        replaced = map.remove(number);
      } else {
        long checksum = checksum(number, bytes);
        ByteBuffer stored = ByteBuffer.allocate(Long.BYTES + bytes.length);
        replaced = map.put(number, stored.putLong(checksum).put(bytes).array());
        sum += checksum;
      }
      if (replaced != null) {
        changedBytes += replaced.length;
        sum -= ByteBuffer.wrap(replaced).getLong();
      }
    }

    Checked clear() {
      map.clear();
      sum = 0;
      return this;
    }
  }

  private static long checksum(long number, byte[] record) {
    return XXH3.hashLongLongToLong(number, XXH3.hashBytesToLong(record));
  }

  /** The store's assertions, where they are on, tell of damage as its exceptions do. */
  private static <T> T guarded(Path path, Supplier<T> step) throws DiskException {
    try {
      return step.get();
    } catch (MVStoreException e) {
      throw failure(path, e);
    } catch (RuntimeException | AssertionError e) {
      if (e.getCause() instanceof InterruptedException) {
        Thread.currentThread().interrupt();
        throw DiskException.notWritable(path, e);
      }
      throw DiskException.damaged(path, BROKEN, e);
    }
  }

  private static DiskException failure(Path path, MVStoreException failure) {
    return switch (failure.getErrorCode()) {
      case DataUtils.ERROR_FILE_LOCKED -> DiskException.inUse(path);
      case DataUtils.ERROR_WRITING_FAILED, DataUtils.ERROR_INTERNAL, DataUtils.ERROR_CLOSED ->
        DiskException.notWritable(path, failure);
      case DataUtils.ERROR_READING_FAILED ->
        failure.getCause() instanceof EOFException
            ? DiskException.damaged(path, "the file is truncated", failure)
            : DiskException.notWritable(path, failure);
      default -> DiskException.damaged(path, BROKEN, failure);
    };
  }

  /** Writes nothing, so that a file is left in one way alone, that of a crash. */
  @Override
  public void close() {
    store.closeImmediately();
  }

  /** Bytes with their length. The store's own type believes any length it reads, and a damaged one takes all memory. */
  static final class RecordType extends BasicDataType<byte[]> {
    static final RecordType INSTANCE = new RecordType();

    private RecordType() {}

    @Override
    public int getMemory(byte[] record) {
      return record.length;
    }

    @Override
    public void write(WriteBuffer buffer, byte[] record) {
      buffer.putVarInt(record.length).put(record);
    }

    @Override
    public byte[] read(ByteBuffer buffer) {
      int length = DataUtils.readVarInt(buffer);
      if (length < 0 || length > buffer.remaining()) {
        throw new IllegalArgumentException("invalid record length " + length);
      }
      byte[] record = new byte[length];
      buffer.get(record);
      return record;
    }

    @Override
    public byte[][] createStorage(int size) {
      return new byte[size][];
    }
  }
}
