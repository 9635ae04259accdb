package io.miso.node.storage.format;

import io.miso.crdt.page.PageIds;
import io.miso.node.storage.store.KeyRange;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The keys of one collection's pages. Each {@linkplain PageIds range of ids} has its own family. A table of the store with new pages of both ranges
 * would overlap all older transient pages, so the store would have to rewrite it at each level.
 */
public record PageKeys(KeyRange lastingPages, KeyRange transientPages) {
  public List<KeyRange> ranges() {
    return List.of(lastingPages, transientPages);
  }

  public byte[] of(long id) {
    byte[] prefix = (PageIds.isLasting(id) ? lastingPages : transientPages).from();
    return ByteBuffer.allocate(prefix.length + Long.BYTES)
        .put(prefix)
        .putLong(id)
        .array();
  }
}
