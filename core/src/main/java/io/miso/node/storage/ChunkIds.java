package io.miso.node.storage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Collection;
import org.h2.mvstore.Chunk;
import org.h2.mvstore.FileStore;
import org.h2.mvstore.SFChunk;

/**
 * Keeps MVStore from giving a new commit the id of a live one.
 *
 * <p>MVStore 2.4.240 takes the id from the low 26 bits of an {@code int} counter, and skips ids that are in use only while the counter exceeds those
 * bits. The counter loses its high bits when the file is reopened, and when it overflows. No API sets the counter, so this class writes the field.
 */
final class ChunkIds {
  /** The number of distinct ids. */
  static final int CYCLE = Chunk.MAX_ID + 1;

  /** MVStore's counter, as a field of a {@link FileStore}. */
  static final VarHandle COUNTER = findCounter();

  private ChunkIds() {}

  /** Turns the check on for a file that was just opened, if its ids have wrapped. Otherwise all ids up to the next wrap are free. */
  static void resume(FileStore<?> file, SFChunk last, Collection<SFChunk> all) {
    if (last.id == 0 || all.stream().anyMatch(chunk -> chunk.id > last.id)) {
      COUNTER.set(file, CYCLE + last.id);
    }
  }

  /** Keeps a counter that has wrapped in its second cycle. */
  static void preventOverflow(FileStore<?> file) {
    int counter = (int) COUNTER.get(file);
    if (counter >= 2 * CYCLE) {
      COUNTER.set(file, CYCLE + counter % CYCLE);
    }
  }

  private static VarHandle findCounter() {
    try {
      return MethodHandles.privateLookupIn(FileStore.class, MethodHandles.lookup())
          .findVarHandle(FileStore.class, "lastChunkId", int.class);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(
          "this version of H2's MVStore is not supported; use the version that miso-core depends on",
          e);
    }
  }
}
