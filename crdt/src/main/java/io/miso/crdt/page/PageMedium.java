package io.miso.crdt.page;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The durable storage beneath one {@link PageFile}. Any thread may call it. */
public interface PageMedium {
  /** Returns null if there is no such page. */
  byte @Nullable [] read(long id) throws IOException;

  /**
   * Writes pages by their ids.
   *
   * @param nextNumber above the {@linkplain PageIds numbers} of all pages so far
   * @param storedBytes their part of {@link PageTree#storedBytes}
   */
  void write(Map<Long, byte[]> pages, long nextNumber, long storedBytes) throws IOException;

  /** Reports that a reader has met a missing, damaged or unreadable page. Returns the exception for that reader. */
  RuntimeException unreadable(IOException cause);

  /** Reports that pages were saved which no checkpoint may ever refer to. */
  void spilled();

  /** Reports that a writer keeps more pages in the heap than it should, because it cannot save them. */
  void spillFailed(IOException cause);
}
