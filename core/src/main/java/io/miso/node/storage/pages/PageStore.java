package io.miso.node.storage.pages;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.miso.node.engine.table.LostPages;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.space.Headroom;
import io.miso.node.storage.store.DamageException;
import io.miso.node.storage.store.KeyValueStore;
import io.miso.node.storage.store.Loss;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pages of one life's collections. Thread-safe. */
public final class PageStore {
  private static final Logger LOG = LoggerFactory.getLogger(PageStore.class);

  /** Reads the present checkpoints. */
  public interface Roots {
    /** Returns null unless the replica has a checkpoint with pages. */
    @Nullable
    PageRoot of(CrdtKey key) throws IOException;
  }

  final KeyValueStore store;
  final Keys keys;
  final Roots roots;
  final Headroom headroom;

  /** The collections that may have enough garbage for the {@link PageSweeper}. */
  final Set<StoredPages> unswept = ConcurrentHashMap.newKeySet();

  /** A collection stays open while any state refers to it, so that all its readers are known. */
  @GuardedBy("this")
  private final Map<CrdtKey, WeakReference<StoredPages>> open = new HashMap<>();

  private final AtomicReference<@Nullable DamageException> storeDamage = new AtomicReference<>();
  private volatile Runnable onDamage = () -> {};
  private final Set<CrdtKey> suspects = Collections.synchronizedSet(new LinkedHashSet<>());
  private volatile Runnable onSuspect = () -> {};
  volatile boolean isClosed;

  public PageStore(KeyValueStore store, Keys keys, Roots roots, Headroom headroom) {
    this.headroom = headroom;
    this.store = store;
    this.keys = keys;
    this.roots = roots;
  }

  /** Returns the pages of a replica, which need not have any yet. */
  public synchronized StoredPages of(CrdtKey key) throws IOException {
    WeakReference<StoredPages> known = open.get(key);
    StoredPages pages = known == null ? null : known.get();
    if (pages == null) {
      byte[] stored = store.get(keys.pageUsage(key));
      PageUsage usage = stored == null ? PageUsage.NONE : PageUsage.decode(stored);
      PageRoot root = roots.of(key);
      pages = new StoredPages(
          this,
          key,
          new PageUsage(
              Math.max(usage.nextId(), root == null ? 0 : root.nextId()),
              usage.storedBytes(),
              usage.liveBytes()));
      open.put(key, new WeakReference<>(pages));
    }
    return pages;
  }

  synchronized List<StoredPages> openCollections() {
    open.values().removeIf(pages -> pages.refersTo(null));
    return open.values().stream()
        .map(WeakReference::get)
        .filter(Objects::nonNull)
        .toList();
  }

  /** Estimates the space of a function's pages that only wait for a sweep. */
  public long garbageBytes(String function) throws IOException {
    long bytes = 0;
    for (StoredPages pages : openCollections()) {
      PageUsage usage = pages.usage();
      if (usage.garbageBytes() > 0 && pages.key.object().function().equals(function)) {
        bytes += (long) (store.estimateBytes(pages.pageKeys.ranges())
            * ((double) usage.garbageBytes() / usage.storedBytes()));
      }
    }
    return bytes;
  }

  /** Suspects the collections of which a state in memory may need a lost page. */
  public void suspectOpen(Loss loss) {
    openCollections().stream()
        .filter(pages -> pages.pageKeys.ranges().stream().anyMatch(loss::overlaps))
        .forEach(pages -> suspect(pages.key, "the store has lost some of its keys"));
  }

  /** Lists a collection for repair. */
  public void suspect(CrdtKey key, String reason) {
    if (suspects.add(key)) {
      LOG.error(
          "{} may have lost pages ({}); its operations fail until the node has checked it",
          key,
          reason);
      onSuspect.run();
    }
  }

  /** See {@link LostPages#suspects}. */
  public List<CrdtKey> suspects() {
    return List.copyOf(suspects);
  }

  /** See {@link LostPages#resolved}. */
  public void resolved(CrdtKey key) {
    suspects.remove(key);
  }

  /** See {@link LostPages#onSuspect}. */
  public void onSuspect(Runnable listener) {
    onSuspect = listener;
  }

  /** Sets the action that runs on a reader's thread once {@link #requireSoundStore} would throw. */
  public void onDamage(Runnable action) {
    onDamage = action;
  }

  /** Throws, once, if a reader has found that the store needs a salvage. */
  public void requireSoundStore() throws DamageException {
    DamageException found = storeDamage.getAndSet(null);
    if (found != null) {
      throw found;
    }
  }

  void damaged(DamageException cause) {
    storeDamage.set(cause);
    onDamage.run();
  }

  /** Notes that reads are about to fail, because the store is closed. */
  public void close() {
    isClosed = true;
  }
}
