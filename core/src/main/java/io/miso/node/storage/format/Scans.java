package io.miso.node.storage.format;

import io.miso.node.storage.store.KeyRange;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Scans a key range a page at a time, so that the visitor may take long or write to the store. */
public final class Scans {
  private static final int MAX_PAGE_ENTRIES = 512;
  private static final int MAX_PAGE_BYTES = 1 << 20;

  /** Receives the entries of a scan. */
  public interface Visitor {
    void visit(byte[] key, byte[] value) throws IOException;
  }

  /**
   * The first entries of a range.
   *
   * @param rest null if the range has no more entries
   */
  public record Page(
      List<Map.Entry<byte[], byte[]>> entries, @Nullable KeyRange rest) {}

  private Scans() {}

  public static Page page(KeyValueStore store, KeyRange range, int maxEntries) throws IOException {
    List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>();
    int limit = Math.min(maxEntries, MAX_PAGE_ENTRIES);
    long[] bytes = {0};
    store.scan(range, (key, value) -> {
      entries.add(Map.entry(key, value));
      bytes[0] += value.length;
      return entries.size() < limit && bytes[0] < MAX_PAGE_BYTES;
    });
    boolean isLast = entries.size() < limit && bytes[0] < MAX_PAGE_BYTES;
    return new Page(
        entries, isLast ? null : range.after(entries.get(entries.size() - 1).getKey()));
  }

  public static void forEach(KeyValueStore store, KeyRange range, Visitor visitor)
      throws IOException {
    for (KeyRange rest = range; rest != null; ) {
      Page page = page(store, rest, MAX_PAGE_ENTRIES);
      for (Map.Entry<byte[], byte[]> entry : page.entries()) {
        visitor.visit(entry.getKey(), entry.getValue());
      }
      rest = page.rest();
    }
  }
}
