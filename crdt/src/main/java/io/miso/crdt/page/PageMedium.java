package io.miso.crdt.page;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The durable storage beneath one {@link PageFile}. Any thread may call it. */
public interface PageMedium {
  /** Returns null if there is no such page. */
  byte @Nullable [] read(long id) throws IOException;

  /**
   * Writes pages with consecutive ids.
   *
   * @param storedBytes their part of {@link PageTree#storedBytes}
   */
  void write(long firstId, List<byte[]> pages, long storedBytes) throws IOException;

  /** Reports that a reader has met a missing, damaged or unreadable page. Returns the exception for that reader. */
  RuntimeException unreadable(IOException cause);

  /** Reports that pages were saved which no checkpoint may ever refer to. */
  void spilled();

  /** Reports that a writer keeps more pages in the heap than it should, because it cannot save them. */
  void spillFailed(IOException cause);
}
