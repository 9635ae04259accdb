package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.miso.crdt.page.PageCache;
import io.miso.crdt.page.PageFile;
import io.miso.crdt.page.PageMedium;
import io.miso.crdt.page.ReachablePages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps pages in a map, behind a cache that holds almost nothing unless a test asks for more. */
final class MemoryMedium implements PageMedium {
  private final Map<Long, byte[]> pages = new HashMap<>();
  final PageFile file;
  long writtenBytes;
  long writtenPages;

  /** Without those of sweeps. */
  long reads;

  MemoryMedium() {
    this(1_024);
  }

  MemoryMedium(long cacheBytes) {
    file = new PageFile(this, new PageCache(cacheBytes), 0);
  }

  @Override
  public byte @Nullable [] read(long id) {
    reads++;
    return pages.get(id);
  }

  @Override
  public void write(Map<Long, byte[]> written, long nextNumber, long storedBytes) {
    written.forEach((id, page) -> {
      assertThat(pages.put(id, page)).isNull();
      writtenBytes += page.length;
      writtenPages++;
    });
  }

  @Override
  public RuntimeException unreadable(IOException cause) {
    return new UncheckedIOException(cause);
  }

  /** Sweeps after each save. */
  @Override
  public void spilled() {
    long readsOfOthers = reads;
    ReachablePages reachable = file.reachable();
    assertThatCode(reachable::complete).doesNotThrowAnyException();
    pages.keySet().removeIf(id -> reachable.nextReachable(id) != id);
    reads = readsOfOthers;
  }

  @Override
  public void spillFailed(IOException cause) {
    throw new AssertionError(cause);
  }
}
