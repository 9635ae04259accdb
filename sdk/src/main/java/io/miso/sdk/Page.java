package io.miso.sdk;

import java.util.List;

/**
 * The value of a sorted set, list or log, as far as it fits into 64 KiB: the members with the
 * lowest scores, the first elements of a list, or the newest entries of a log. Use a scan to read
 * the rest.
 *
 * @param items in the order of the type's scan
 * @param totalSize the number of items in the whole CRDT
 * @param <T> the type of the items
 */
public record Page<T>(List<T> items, int totalSize) {

  public Page {
    items = List.copyOf(items);
  }

  /** Returns true if the page has all items of the CRDT. */
  public boolean isComplete() {
    return items.size() == totalSize;
  }
}
