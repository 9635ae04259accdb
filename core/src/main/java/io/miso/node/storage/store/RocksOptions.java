package io.miso.node.storage.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBufferManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** RocksDB's options, and the native objects that they refer to. One cache accounts for blocks, indexes, filters and write buffers. */
final class RocksOptions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RocksOptions.class);
  private static final long MIB = 1 << 20;

  /** Recovery replays the write buffers that were not flushed, so larger ones would slow down a start after a crash. */
  private static final long MAX_WRITE_BUFFER_BYTES = 32 * MIB;

  /** LZ4 then skips faster over data with few repetitions, such as indexes. RocksDB takes it as a negative level. */
  private static final int LZ4_ACCELERATION = 4;

  private final Deque<AbstractNativeReference> owned = new ArrayDeque<>();
  private final Options options;

  RocksOptions(long memoryBytes) {
    long writeBufferBytes = Math.min(memoryBytes / 6, MAX_WRITE_BUFFER_BYTES);
    // Few shards, because a shard must hold whole filters. Filters and indexes may fill most of it.
    Cache cache = own(new LRUCache(memoryBytes, 1, false, 0.6));
    options = own(new Options(own(verifyingWals()), own(new ColumnFamilyOptions())));
    options
        .setWriteBufferManager(own(new WriteBufferManager(3 * writeBufferBytes, cache)))
        .setWriteBufferSize(writeBufferBytes)
        // A deletion from the queue starts two flushes, for which writes must not wait.
        .setMaxWriteBufferNumber(3)
        .setMemtablePrefixBloomSizeRatio(0.02)
        .setMemtableWholeKeyFiltering(true)
        .setMemtableMaxRangeDeletions(100)
        .setCompactionReadaheadSize(256 * 1024)
        .setMaxFileOpeningThreads(1)
        .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery);
    configureTables(cache);
    limitWrites();
  }

  /** Returns a copy of the options, which the caller closes. */
  Options copy() {
    return new Options(options);
  }

  /** Makes recovery stop at a missing or shortened write-ahead log, instead of applying the next one. The option has no setter in Java. */
  private static DBOptions verifyingWals() {
    Properties named = new Properties();
    named.setProperty("track_and_verify_wals", "true");
    return Objects.requireNonNull(DBOptions.getDBOptionsFromProps(named));
  }

  private void configureTables(Cache cache) {
    options
        .setTableFormatConfig(new BlockBasedTableConfig()
            // Pinned, so that a newer RocksDB does not write what an older MISO takes for damage.
            .setFormatVersion(6)
            .setBlockCache(cache)
            .setBlockSize(8 * 1024)
            .setFilterPolicy(own(new BloomFilter(10)))
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true))
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setCompressionOptions(own(new CompressionOptions()).setLevel(-LZ4_ACCELERATION))
        // Small files keep a damaged index local, and a compaction's need for space low.
        .setTargetFileSizeBase(8 * MIB)
        // Pages move through the deeper levels without being rewritten, so they should leave this
        // one soon. But level 0 is compacted at this size too, which rewrites often changed keys.
        .setMaxBytesForLevelBase(32 * MIB)
        // A table that went on into the next family of keys would overlap all later pages.
        .setSstPartitionerFactory(own(new SstPartitionerFixedPrefixFactory(1)))
        // Each compaction of level 0 rewrites the whole next level, because key hashes are random.
        .setLevel0FileNumCompactionTrigger(10)
        .setMaxBackgroundJobs(2);
  }

  /** Turns off preallocation, the info log file, and everything that would write while the node is idle. */
  private void limitWrites() {
    options
        .setAllowFAllocate(false)
        .setManifestPreallocationSize(0)
        .setMaxManifestFileSize(32 * 1024)
        .setTtl(0)
        .setPeriodicCompactionSeconds(0)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        .setBytesPerSync(MIB)
        .setLogger(own(new Slf4jLogger()));
  }

  private <T extends AbstractNativeReference> T own(T object) {
    owned.push(object);
    return object;
  }

  @Override
  public void close() {
    while (!owned.isEmpty()) {
      owned.pop().close();
    }
  }

  /** Logs at debug level, because every error that matters also reaches a caller as an exception. */
  private static final class Slf4jLogger extends org.rocksdb.Logger {
    Slf4jLogger() {
      super(LOG.isDebugEnabled() ? InfoLogLevel.INFO_LEVEL : InfoLogLevel.FATAL_LEVEL);
    }

    @Override
    protected void log(InfoLogLevel level, String message) {
      if (level == InfoLogLevel.FATAL_LEVEL) {
        LOG.error("RocksDB: {}", message);
      } else {
        LOG.debug("RocksDB: {}", message);
      }
    }
  }
}
