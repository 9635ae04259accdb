package io.miso.node.engine.watch;

import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.OperationResult.Items;
import io.miso.node.settings.ClientMemory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers a hash of each entry in the last page that one watch has sent of each log, so that the next page can omit those entries. If the memory
 * is exhausted, it forgets the page, and the next one is sent whole. Not thread-safe.
 */
public final class SentEntries {
  private static final int SHARE_OF_HEAP = 64;

  /** The estimated heap usage of a log, without its name and hashes. */
  private static final int LOG_BYTES = 96;

  /** Consecutive entries that begin at {@code start} in the previous page, and at {@code at} in the new one. */
  public record Run(int start, int at, int count) {}

  /** A page without the entries that the reader has, and the positions of those. */
  public record News(Items page, List<Run> known) {}

  private final ClientMemory.Account memory;
  private final Map<String, long[]> pages = new HashMap<>();

  public SentEntries(ClientMemory.Account memory) {
    this.memory = memory;
  }

  /** Opens an account for all watches of an endpoint. */
  public static ClientMemory.Account account(ClientMemory clients) {
    return clients.open(Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP);
  }

  /** Compares a log's page with its previous one. The caller must send the result, or {@link #forget} the log. */
  public News next(String name, Items page) {
    Map<Long, Integer> before = indexes(pages.getOrDefault(name, new long[0]));
    long[] hashes = page.items().stream().mapToLong(SentEntries::hash).toArray();
    List<Item> added = new ArrayList<>();
    List<Run> known = new ArrayList<>();
    for (int at = 0; at < hashes.length; at++) {
      Integer start = before.remove(hashes[at]);
      if (start == null) {
        added.add(page.items().get(at));
      } else {
        extend(known, start, at);
      }
    }
    forget(name);
    if (memory.take("", bytes(name, hashes)) == ClientMemory.Outcome.TAKEN) {
      pages.put(name, hashes);
    }
    return new News(new Items(added, page.more(), page.size()), known);
  }

  public void forget(String name) {
    long[] hashes = pages.remove(name);
    if (hashes != null) {
      memory.give("", bytes(name, hashes));
    }
  }

  /** Releases the memory of all logs. */
  public void clear() {
    List.copyOf(pages.keySet()).forEach(this::forget);
  }

  private static void extend(List<Run> runs, int start, int at) {
    Run last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
    if (last != null && last.start + last.count == start && last.at + last.count == at) {
      runs.set(runs.size() - 1, new Run(last.start, last.at, last.count + 1));
    } else {
      runs.add(new Run(start, at, 1));
    }
  }

  private static Map<Long, Integer> indexes(long[] hashes) {
    Map<Long, Integer> indexes = new HashMap<>();
    for (int i = 0; i < hashes.length; i++) {
      indexes.putIfAbsent(hashes[i], i);
    }
    return indexes;
  }

  /** The id alone is not enough: clients can choose ids, and use them again after a deletion. */
  private static long hash(Item item) {
    return Hashing.xxh3_64()
        .hashStream()
        .putString(item.id())
        .putLong(item.element().hash())
        .getAsLong();
  }

  private static long bytes(String name, long[] hashes) {
    return LOG_BYTES + name.length() + (long) Long.BYTES * hashes.length;
  }
}
