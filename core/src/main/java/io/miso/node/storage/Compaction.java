package io.miso.node.storage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.h2.mvstore.CursorPos;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.Page;
import org.h2.mvstore.SFChunk;
import org.jspecify.annotations.Nullable;

/**
 * Chooses what of a file is written anew, so that it stays below twice what is live in it. Each commit is a chunk of the file, which is free once
 * later ones have all that was live in it. A step has the next commit write what is left of the emptiest chunks.
 */
final class Compaction {
  /** A step writes as much as the last commit did, within these bounds: a commit that is due waits for it. */
  private static final int LEAST_BYTES = 512 << 10;

  private static final int MOST_BYTES = 2 << 20;

  /** Nothing is written anew for less. */
  private static final int SPARE_BYTES = 256 << 10;

  /** After a commit, so many times the size of the file is written at most before it is left as large as it is. */
  private static final int PASSES = 3;

  private final ForcedFileStore file;
  private final List<MVMap<Long, byte[]>> maps;
  private int stepBytes = LEAST_BYTES;

  /** Since the last commit. */
  private long writtenBytes;

  /** The size that could not be made smaller; worth another try once there is a quarter more. */
  private long leastBytes;

  /** Up to where a large chunk was emptied: in which of the maps, and at which number. */
  private int reachedMap;

  private long reached = Long.MIN_VALUE;

  Compaction(ForcedFileStore file, List<MVMap<Long, byte[]>> maps) {
    this.file = file;
    this.maps = maps;
  }

  /** The file has something new. */
  void committed() {
    stepBytes = (int) Math.min(Math.max(file.lastBytes(), LEAST_BYTES), MOST_BYTES);
    writtenBytes = 0;
  }

  /**
   * Changes what a commit has to write for the next step.
   *
   * @param inPlace whether the file must not grow for it: there is no room on the disk
   * @return whether there is something to gain
   */
  boolean begin(boolean inPlace) {
    long used = 0;
    long live = 0;
    List<SFChunk> chunks = new ArrayList<>();
    for (SFChunk chunk : file.chunks()) {
      used += bytes(chunk);
      live += liveBytes(chunk);
      if (chunk.maxLenLive > 0) {
        chunks.add(chunk);
      }
    }
    long enough = inPlace ? live + live / 2 + SPARE_BYTES / 2 : 2 * live - live / 5 + SPARE_BYTES;
    if (file.size() > enough) {
      file.cut();
    }
    if (file.size() <= Math.max(enough, leastBytes + leastBytes / 4)) {
      return false;
    }
    if (writtenBytes > PASSES * file.size()) {
      leastBytes = file.size();
      return false;
    }
    // Without room a step writes next to nothing, and frees what the last commit left. The next
    // ones dare a block: one page that never changes may be all that keeps a large chunk.
    int least = writtenBytes == 0 ? 0 : ForcedFileStore.BLOCK_BYTES;
    int bytes = inPlace ? Math.max(file.room(stepBytes), least) : stepBytes;
    writtenBytes += Math.max(bytes, stepBytes / 8);
    // What is not live is in chunks, or between them; there it takes in what stands at the end.
    chunks.sort(
        used - live > file.size() - used
            ? Comparator.comparingDouble(chunk -> (double) chunk.maxLenLive / chunk.maxLen)
            : Comparator.comparingLong(chunk -> -chunk.block));
    empty(chunks, bytes, inPlace ? bytes : Integer.MAX_VALUE);
    return true;
  }

  /**
   * Has the next commit write what is in the first of these chunks.
   *
   * @param largest what a leaf may have, which is one record or a few small ones
   */
  private void empty(List<SFChunk> chunks, int bytes, int largest) {
    List<SFChunk> whole = new ArrayList<>();
    Set<Integer> large = new HashSet<>();
    long left = bytes;
    for (SFChunk chunk : chunks) {
      long live = liveBytes(chunk);
      if (live > bytes) {
        large.add(chunk.id);
      } else if (live <= left) {
        whole.add(chunk);
        left -= live;
      } else {
        break;
      }
    }
    file.empty(whole);
    if (!large.isEmpty()) {
      emptyPart(new Leaves(large, Math.max(left, bytes / 2), largest));
    }
  }

  /** Goes on with chunks that are too large for one step, by ascending numbers of records. */
  private void emptyPart(Leaves leaves) {
    MVMap<Long, byte[]> records = maps.get(reachedMap);
    Long next = records.ceilingKey(reached);
    while (next != null && leaves.left > 0) {
      records.operate(next, null, leaves);
      next = records.higherKey(leaves.last);
    }
    reached = next == null ? Long.MIN_VALUE : next;
    reachedMap = next == null ? (reachedMap + 1) % maps.size() : reachedMap;
  }

  private static long bytes(SFChunk chunk) {
    return (long) chunk.len * ForcedFileStore.BLOCK_BYTES;
  }

  private static long liveBytes(SFChunk chunk) {
    return chunk.maxLen == 0 ? 0 : bytes(chunk) * chunk.maxLenLive / chunk.maxLen;
  }

  /** Has leaves of the tree written anew with what is in them, if they are in one of these chunks. */
  private static final class Leaves extends MVMap.DecisionMaker<Object> {
    /** What it costs to look at one, in bytes written. */
    private static final int LOOK = 512;

    private final Set<Integer> chunks;
    private final int largest;
    private long left;

    /** The last number in the leaf that was looked at. */
    private long last;

    Leaves(Set<Integer> chunks, long bytes, int largest) {
      this.chunks = chunks;
      this.left = bytes;
      this.largest = largest;
    }

    @Override
    public MVMap.Decision decide(
        @Nullable Object existing, @Nullable Object provided, CursorPos<?, ?> tip) {
      Page<?, ?> page = tip.page;
      last = (Long) page.getKey(page.getKeyCount() - 1);
      boolean moves =
          chunks.contains(DataUtils.getPageChunkId(page.getPos())) && page.getMemory() <= largest;
      left -= moves ? page.getMemory() : LOOK;
      return moves ? MVMap.Decision.PUT : MVMap.Decision.ABORT;
    }

    @Override
    public MVMap.Decision decide(@Nullable Object existing, @Nullable Object provided) {
      return MVMap.Decision.PUT;
    }

    @Override
    public <T> T selectValue(T existing, T provided) {
      return existing;
    }
  }
}
