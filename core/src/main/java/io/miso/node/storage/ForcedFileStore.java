package io.miso.node.storage;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.SingleFileStore;
import org.jspecify.annotations.Nullable;

/**
 * An MVStore file in which a commit takes effect when the file header names it. The header is written only after the commit is on disk.
 *
 * <p>By default MVStore writes both at once, and skips some header writes. After a crash it searches for the newest commit by the first and last bytes of
 * each chunk. A power loss during a commit can then leave a chunk that looks complete and is not, or lead the search to a very old commit.
 *
 * <p>Each commit is a chunk with a 26-bit id, so ids repeat on a long-running node. {@link ChunkIds} and {@link #size} make that safe.
 */
final class ForcedFileStore extends SingleFileStore {
  static final int BLOCK_BYTES = 4 * 1024;

  /** The JDK copies each write to native memory, and every thread keeps the largest buffer that it has needed. */
  private static final int MAX_WRITE_BYTES = 128 * 1024;

  private Collection<SFChunk> emptied = List.of();
  private boolean recovering;
  private boolean opened;

  ForcedFileStore(Map<String, Object> settings) {
    super(settings);
  }

  void opened() {
    opened = true;
  }

  /** Makes the next commit write the header: MVStore always replaces a header that marks the file as closed cleanly. */
  void beforeCommit() {
    ChunkIds.preventOverflow(this);
    storeHeader.put("clean", 1);
  }

  Collection<SFChunk> chunks() {
    return getChunks().values();
  }

  /** Returns the size of the last commit. */
  long lastBytes() {
    return (long) lastChunk.len * BLOCK_BYTES;
  }

  /** Returns how many bytes, up to {@code max}, fit between the chunks without growing the file. */
  int room(int max) {
    for (int bytes = max; bytes >= BLOCK_BYTES; bytes /= 2) {
      long position = freeSpace.allocate(bytes);
      freeSpace.free(position, bytes);
      if (position + bytes <= size()) {
        return bytes;
      }
    }
    return 0;
  }

  /** Makes the next commit rewrite the live pages of these chunks, which frees them. */
  void empty(Collection<SFChunk> chunks) {
    emptied = chunks;
    compact(101, Integer.MAX_VALUE);
  }

  @Override
  public Collection<SFChunk> getRewriteCandidates() {
    return emptied;
  }

  /** Truncates the file after its last chunk. */
  void cut() {
    saveChunkLock.lock();
    try {
      super.shrinkStoreIfPossible(1);
    } finally {
      saveChunkLock.unlock();
    }
  }

  /** Does nothing, so that commits do not wait for a truncation; see {@link #cut}. */
  @Override
  protected void shrinkStoreIfPossible(int minPercent) {}

  @Override
  protected void readStoreHeader(boolean recoveryMode) {
    recovering = true;
    try {
      super.readStoreHeader(recoveryMode);
    } finally {
      recovering = false;
    }
    if (lastChunk != null) {
      ChunkIds.resume(this, lastChunk, chunks());
    }
  }

  /**
   * During recovery, returns the end of the commit that the header names. Recovery trusts the chunk that it finds at the end of the file, and would take a
   * dead chunk there for a live chunk with the same id.
   */
  @Override
  public long size() {
    if (recovering) {
      SFChunk named = readChunkHeaderAndFooter(DataUtils.readHexLong(storeHeader, "block", 0), (int)
          DataUtils.readHexLong(storeHeader, "chunk", 0));
      if (named != null) {
        return (named.block + named.len) * BLOCK_BYTES;
      }
    }
    return super.size();
  }

  /** A write that belongs to no commit is the header. */
  @Override
  protected void writeFully(@Nullable SFChunk commit, long position, ByteBuffer bytes) {
    if (commit == null) {
      sync();
    }
    long at = position;
    while (bytes.hasRemaining()) {
      int length = Math.min(MAX_WRITE_BYTES, bytes.remaining());
      super.writeFully(commit, at, bytes.slice(bytes.position(), length));
      bytes.position(bytes.position() + length);
      at += length;
    }
  }

  @Override
  public SFChunk createChunk(String description) {
    return requireCompleted(super.createChunk(description));
  }

  @Override
  protected SFChunk createChunk(Map<String, String> description) {
    return requireCompleted(super.createChunk(description));
  }

  private SFChunk requireCompleted(SFChunk commit) {
    if (!opened && commit.version > DataUtils.readHexLong(storeHeader, "version", 0)) {
      throw DataUtils.newMVStoreException(
          DataUtils.ERROR_FILE_CORRUPT, "Never completed: {0}", commit);
    }
    return commit;
  }
}
