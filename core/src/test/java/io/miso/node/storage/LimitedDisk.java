package io.miso.node.storage;

import io.miso.node.TestNodes;
import io.miso.node.storage.journal.Journal;
import io.miso.node.storage.space.Headroom;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;

/** A disk of 8 MiB, and so with a reserve of 1 MiB, that other programs can fill. */
final class LimitedDisk {
  static final long RESERVE_BYTES = 1 << 20;

  /** The journal is shortened only on demand. */
  private static final Journal.Limits LONG_JOURNAL = new Journal.Limits(64 << 20, 100_000);

  final MemoryDisk memory = new MemoryDisk();
  private long maxBytes = Integer.MAX_VALUE;

  void leave(long freeBytes) {
    maxBytes = memory.bytes() + freeBytes;
  }

  long freeBytes() {
    return maxBytes - memory.bytes();
  }

  /** Starts a node. The previous one crashes. */
  NodeOnStorage start() throws IOException {
    return start(LONG_JOURNAL);
  }

  NodeOnStorage start(Journal.Limits limits) throws IOException {
    Disk mounted = new ForwardingDisk(memory.mount()) {
      @Override
      public void commit(Map<Long, byte[]> records, Collection<Long> removed) throws IOException {
        if (records.values().stream().mapToLong(record -> record.length).sum() > freeBytes()) {
          throw new IOException("no space left");
        }
        super.commit(records, removed);
      }
    };
    Headroom headroom = Headroom.of(8 * RESERVE_BYTES, this::freeBytes);
    return new NodeOnStorage(new Storage(mounted, true, TestNodes.id(1), 0, limits, headroom));
  }
}
