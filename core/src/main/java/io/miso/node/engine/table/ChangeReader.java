package io.miso.node.engine.table;

import io.miso.node.operation.CrdtKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Divides the replicas of a {@link ChangeCursor} into pages of bounded number, work and bytes. Not thread-safe. */
public final class ChangeReader {
  /** The result of {@link Page#add} that ends a page, and leaves the replica to the next one. */
  public static final long NO_ROOM = -1;

  /** Receives the replicas of one page. */
  public interface Page {
    /**
     * Adds or skips a replica. Returns the bytes that it takes, or {@link #NO_ROOM}.
     *
     * @param room the page ends with the replica that takes this many bytes or more
     */
    long add(CrdtKey key, long room);
  }

  private final ChangeCursor cursor;
  private final int maxWork;
  private final Deque<CrdtKey> keys = new ArrayDeque<>();

  /** @param maxWork about this many replicas are examined for one page, however few of them are selected */
  public ChangeReader(ChangeCursor cursor, int maxWork) {
    this.cursor = cursor;
    this.maxWork = maxWork;
  }

  /** Fills the next page. It may stay empty although the reader is not done. */
  public void read(int maxKeys, long maxBytes, Page page) {
    keys.addAll(cursor.next(maxKeys - keys.size(), maxWork));
    for (long room = maxBytes; room > 0 && !keys.isEmpty(); keys.remove()) {
      long bytes = page.add(keys.element(), room);
      if (bytes == NO_ROOM) {
        return;
      }
      room -= bytes;
    }
  }

  /** Returns the next keys, for a caller that reads no state. */
  public List<CrdtKey> keys(int maxKeys) {
    List<CrdtKey> page = new ArrayList<>();
    read(maxKeys, maxKeys, (key, room) -> {
      page.add(key);
      return 1;
    });
    return page;
  }

  public boolean isDone() {
    return keys.isEmpty() && cursor.isDone();
  }

  /** Returns the number of replicas that were examined, and are not waiting for a page. */
  public long passed() {
    return cursor.examined() - keys.size();
  }
}
