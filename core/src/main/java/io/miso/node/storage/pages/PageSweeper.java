package io.miso.node.storage.pages;

import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.store.DamageException;
import io.miso.node.storage.store.KeyRange;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the pages that neither a checkpoint nor a state in memory needs, including those of checkpoints that a crash has interrupted. Only the JVM's
 * garbage collector can tell that an old state is gone, so a sweep that frees too little is repeated later. One thread at a time calls it, and it
 * needs none of storage's locks.
 */
public final class PageSweeper {
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The pause after a sweep in vain doubles up to this many runs. */
  private static final int MAX_PAUSE = 64;

  private static final Logger LOG = LoggerFactory.getLogger(PageSweeper.class);

  /** Runs the JVM's garbage collector, if that is worth its pause. */
  public interface Collector {
    /** Returns true if it has run, given the bytes on disk that it may release. */
    boolean collectFor(long garbageBytes);
  }

  private record Retry(long run, int pause) {}

  private final PageStore pages;
  private final Map<StoredPages, Retry> retries = new HashMap<>();
  private @Nullable KeyRange unreadUsages;
  private long runs;

  public PageSweeper(PageStore pages) {
    this.pages = pages;
    this.unreadUsages = pages.keys.all(Keys.Family.PAGE_USAGE);
  }

  /** Sweeps the collections that are due. */
  public void run(Collector collector) {
    runs++;
    pages.openCollections().forEach(each -> each.file.tidy());
    attempt(this::findEarlierGarbage);
    boolean isRetryDue = retries.values().stream().anyMatch(retry -> retry.run <= runs);
    boolean hasCollected = isRetryDue
        && collector.collectFor(retries.keySet().stream()
            .mapToLong(each -> each.usage().garbageBytes())
            .sum());
    for (StoredPages each : List.copyOf(pages.unswept)) {
      Retry retry = retries.get(each);
      if (retry == null || retry.run <= runs || hasCollected) {
        sweep(each, retry == null ? 1 : Math.min(MAX_PAUSE, 2 * retry.pause));
      }
    }
  }

  private void findEarlierGarbage() throws IOException {
    if (unreadUsages != null) {
      Scans.Page page = Scans.page(pages.store, unreadUsages, Integer.MAX_VALUE);
      for (Map.Entry<byte[], byte[]> usage : page.entries()) {
        if (PageUsage.decode(usage.getValue()).needsSweep()) {
          pages.of(Keys.replicaOf(usage.getKey())).sweepIfNeeded();
        }
      }
      unreadUsages = page.rest();
    }
  }

  private void sweep(StoredPages collection, int nextPause) {
    pages.unswept.remove(collection);
    retries.remove(collection);
    attempt(() -> new Sweep(collection, pages.store).run());
    if (collection.usage().needsSweep()) {
      pages.unswept.add(collection);
      retries.put(collection, new Retry(runs + nextPause, nextPause));
    }
  }

  private interface Task {
    void run() throws IOException;
  }

  private void attempt(Task task) {
    try {
      task.run();
    } catch (DamageException e) {
      pages.damaged(e);
    } catch (IOException e) {
      if (!pages.isClosed) {
        LOG.warn("cannot free unused pages ({}); retrying later", e.getMessage());
      }
    }
  }
}
