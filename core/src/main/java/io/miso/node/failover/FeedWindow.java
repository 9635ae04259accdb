package io.miso.node.failover;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.FeedItem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The items on their way to one follower. It cuts them to the size of a frame, and limits how much the follower has to queue. */
final class FeedWindow {
  /** The sender stops once the follower has yet to take this much. */
  static final long BYTES = 512 * 1024;

  static final int MAX_PART_BYTES = 128 * 1024;

  /** Also limits the number of frames in a stream's queue. */
  private static final int ITEM_COST = 1024;

  private final int partBytes;
  private final Deque<FeedItem> unsent = new ArrayDeque<>();
  private long addedBytes;
  private long sentBytes;
  private long takenBytes;

  FeedWindow(long maxFrameBytes) {
    this.partBytes = (int) Math.min(MAX_PART_BYTES, maxFrameBytes / 4);
  }

  static long cost(FeedItem item) {
    return (long) item.getRecords().size() + ITEM_COST;
  }

  boolean hasRoom() {
    return addedBytes - takenBytes < BYTES;
  }

  /** Returns the size of all items so far. */
  long addedBytes() {
    return addedBytes;
  }

  void add(FeedItem item) {
    ByteString records = item.getRecords();
    int from = 0;
    do {
      int to = from + Math.min(partBytes, records.size() - from);
      FeedItem part = item.toBuilder()
          .setRecords(records.substring(from, to))
          .setIsPartial(to < records.size())
          .build();
      unsent.add(part);
      addedBytes += cost(part);
      from = to;
    } while (from < records.size());
  }

  long sentBytes() {
    return sentBytes;
  }

  void taken(long totalBytes) {
    takenBytes = totalBytes;
  }

  /** Returns the items for the next frame; none if nothing may be sent. */
  List<FeedItem> nextFrame() {
    List<FeedItem> items = new ArrayList<>();
    long endBytes = Math.min(sentBytes + partBytes, takenBytes + BYTES);
    while (!unsent.isEmpty() && sentBytes < endBytes) {
      sentBytes += cost(unsent.element());
      items.add(unsent.remove());
    }
    return items;
  }
}
