package io.miso.node.storage.pages;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.store.DamageException;
import io.miso.node.storage.store.KeyValueStore;
import io.miso.node.storage.store.Loss;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The pages of one life's collections. Thread-safe. */
public final class PageStore {
  /** Reads the present checkpoints. */
  public interface Roots {
    /** Returns null unless the replica has a checkpoint with pages. */
    @Nullable
    PageRoot of(CrdtKey key) throws IOException;
  }

  final KeyValueStore store;
  final Keys keys;
  final Roots roots;

  /** The collections that may have enough garbage for the {@link PageSweeper}. */
  final Set<StoredPages> unswept = ConcurrentHashMap.newKeySet();

  /** A collection stays open while any state refers to it, so that all its readers are known. */
  @GuardedBy("this")
  private final Map<CrdtKey, WeakReference<StoredPages>> open = new HashMap<>();

  final AtomicReference<@Nullable DamageException> storeDamage = new AtomicReference<>();
  volatile Runnable onDamage = () -> {};
  private volatile @Nullable IOException damage;
  volatile boolean isClosed;

  public PageStore(KeyValueStore store, Keys keys, Roots roots) {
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
        bytes += (long) (store.estimateBytes(List.of(pages.range))
            * ((double) usage.garbageBytes() / usage.storedBytes()));
      }
    }
    return bytes;
  }

  /** Returns true if a state in memory may need a lost page. */
  public boolean isInUse(Loss loss) {
    return openCollections().stream().anyMatch(pages -> loss.overlaps(pages.range));
  }

  /** Sets the action that runs on a reader's thread when there is a {@link #damage}. */
  public void onDamage(Runnable action) {
    onDamage = action;
  }

  /** Returns why a state in memory could not read a page, or null if that has not happened. */
  public @Nullable IOException damage() {
    return damage;
  }

  /** Throws, once, if a sweep has found that the store needs a salvage. */
  public void requireSoundStore() throws DamageException {
    DamageException found = storeDamage.getAndSet(null);
    if (found != null) {
      throw found;
    }
  }

  void damaged(IOException cause) {
    damage = cause;
    onDamage.run();
  }

  /** Notes that reads are about to fail, because the store is closed. */
  public void close() {
    isClosed = true;
  }
}
