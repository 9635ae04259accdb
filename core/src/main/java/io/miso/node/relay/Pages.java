package io.miso.node.relay;

import io.miso.node.engine.read.WatchEvent;
import java.util.List;

/** The events of a watch on one primary. It delivers its first page unasked, and each further one on demand, so a slow reader skips to the latest states. */
interface Pages {
  /** A page is complete if all CRDTs that existed at the start have been reported */
  record Page(List<WatchEvent> events, boolean isComplete) {}

  /** Gets one call for each page that is due. */
  interface Reader {
    void page(Page page);

    /** Reports the end. After a {@link MisdirectedException}, the watch can start again. */
    void failed(Throwable cause);
  }

  void next();

  /** Returns false if the watch has to move to another primary. */
  boolean isCurrent();

  /** Ends the watch. The reader gets no further call. */
  void close();
}
