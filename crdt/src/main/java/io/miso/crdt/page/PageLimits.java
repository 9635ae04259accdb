package io.miso.crdt.page;

/** The sizes that govern paging. Tests set the system property {@code io.miso.tiny-pages}, so that a few elements take every path. */
public final class PageLimits {
  private static final boolean TINY = Boolean.getBoolean("io.miso.tiny-pages");
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /** A longer page is split. */
  public static final int PAGE_BYTES = TINY ? 192 : 4_096;

  /** A collection needs no pages up to this many live dots, or up to {@link #LISTED_WEIGHT}. */
  public static final int LISTED_DOTS = TINY ? 1 : 16;

  /** A node decodes such a state for each operation, so an index would never pay off. */
  public static final long LISTED_WEIGHT = TINY ? 0 : 1_024;

  /** A lighter collection is stored and loaded as a whole. */
  public static final long PAGED_WEIGHT = TINY ? 0 : 1 << 20;

  /** A large change is applied in steps of this many dots. */
  public static final int STEP_DOTS = TINY ? 4 : 1_024;

  /** Up to this many rows, an index is one tree, which a checkpoint can afford to rewrite. */
  public static final long TOP_ROWS = TINY ? 6 : HEAP_BYTES / 4_096;

  /** Each level of an index has room for this many times the rows of the one above. */
  static final int LEVEL_GROWTH = TINY ? 3 : 4;

  /** The most rows that one filter covers. */
  static final int SEGMENT_ROWS = TINY ? 4 : 1_024;

  /** One step of a merge moves at most the rows of this many filters, and into at most as many. */
  static final int STEP_SEGMENTS = TINY ? 2 : 6;

  /** The heap for saved pages. */
  public static final long CACHE_BYTES = TINY ? 2_048 : HEAP_BYTES / 8;

  /** If a node's unsaved pages take more heap, it starts a checkpoint. */
  public static final long UNSAVED_BYTES = TINY ? 512 : HEAP_BYTES / 10;

  /** If one collection's unsaved pages take more heap, the thread that changes it saves them. */
  public static final long SPILL_BYTES = TINY ? 16_384 : 2 * UNSAVED_BYTES;

  /** If saving fails, a change that needs more heap for unsaved pages fails too. */
  static final long MAX_UNSAVED_BYTES = HEAP_BYTES / 3;

  /** The size of one write of pages. */
  public static final int BATCH_BYTES = TINY ? 512 : 2 << 20;

  /** The heap that one operation may fill with decoded elements. */
  public static final long DECODED_BYTES = HEAP_BYTES / 4;

  private PageLimits() {}
}
