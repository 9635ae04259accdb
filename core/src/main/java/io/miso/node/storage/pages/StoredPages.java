package io.miso.node.storage.pages;

import com.google.protobuf.UnsafeByteOperations;
import io.miso.crdt.Crdt;
import io.miso.crdt.PagedState;
import io.miso.crdt.page.LostPageException;
import io.miso.crdt.page.PageCache;
import io.miso.crdt.page.PageFile;
import io.miso.crdt.page.PageMedium;
import io.miso.crdt.page.PageTree;
import io.miso.crdt.page.PageWriter;
import io.miso.crdt.page.ReachablePages;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.storage.format.PageKeys;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.DamageException;
import java.io.IOException;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pages of one collection in the store. They are written ahead of the checkpoint that refers to them, by any thread. Thread-safe.
 *
 * <p>Invariant: a page stays while the checkpoint or any state in this process can reach it. Locks are taken in this order: {@code rootLock}, the
 * file's, this instance's.
 */
public final class StoredPages implements PageMedium {
  private static final Logger LOG = LoggerFactory.getLogger(StoredPages.class);

  final CrdtKey key;
  final PageKeys pageKeys;
  final PageFile file;
  private final PageStore owner;

  /** Keeps a checkpoint from being opened while a sweep looks for readers. */
  private final Object rootLock = new Object();

  /** Changes hold this instance's monitor. */
  private volatile PageUsage usage;

  StoredPages(PageStore owner, CrdtKey key, PageUsage usage) {
    this.owner = owner;
    this.key = key;
    this.pageKeys = owner.keys.pages(key);
    this.usage = usage;
    this.file = new PageFile(this, PageCache.SHARED, usage.nextId());
  }

  PageUsage usage() {
    return usage;
  }

  /** Starts to write the unsaved pages of a state. */
  public PageWriter writer(PagedState state) {
    return state.saveIn(file);
  }

  /** Writes the unsaved pages of a state, and returns the root for its checkpoint. */
  public PageRoot save(PagedState state) throws IOException {
    writer(state).finish();
    return new PageRoot(usage.nextId(), UnsafeByteOperations.unsafeWrap(state.root(file)));
  }

  /**
   * Adds the usage to a batch that replaces or removes the checkpoint. Returns the action that must run once it is written.
   *
   * @param state null if the checkpoint will have no pages
   */
  public Runnable stageUsage(@Nullable PagedState state, Batch batch) {
    long liveBytes = state == null
        ? 0
        : state.trees().stream().mapToLong(PageTree::storedBytes).sum();
    batch.put(owner.keys.pageUsage(key), withLive(liveBytes).encode());
    return () -> {
      try {
        synchronized (this) {
          usage = withLive(liveBytes);
        }
        sweepIfNeeded();
      } finally {
        // Until the batch is written, only this state protects the new pages.
        Reference.reachabilityFence(state);
      }
    };
  }

  private PageUsage withLive(long liveBytes) {
    PageUsage now = usage;
    // The minimum of one byte has the pages of a lost record swept too.
    return new PageUsage(
        now.nextId(), Math.max(now.storedBytes(), Math.max(1, liveBytes)), liveBytes);
  }

  public void sweepIfNeeded() {
    if (usage.needsSweep()) {
      owner.unswept.add(this);
    }
  }

  /**
   * Returns the state of a checkpoint. It reads no page.
   *
   * @throws DamageException if the checkpoint has been replaced, so that its pages may be gone
   */
  public Crdt<?> open(Crdt<?> header, PageRoot root) throws IOException {
    synchronized (rootLock) {
      if (!root.equals(owner.roots.of(key))) {
        throw new DamageException("the checkpoint of " + key + " was replaced", null);
      }
      return PagedState.open(header, root.links().toByteArray(), file);
    }
  }

  /**
   * Reads all pages of some trees of a state in memory. Returns false if one is lost.
   *
   * @throws IOException if the store cannot tell
   */
  public boolean areIntact(PagedState state, List<PageTree> trees) throws IOException {
    if (trySave(state)) {
      return areStored(trees);
    }
    // The cache may hide a loss from this check. A later reader then reports it.
    return isReadable(() -> trees.forEach(tree -> tree.rows().forEach(Objects::requireNonNull)));
  }

  private boolean trySave(PagedState state) {
    try {
      writer(state).finish();
      return true;
    } catch (IOException | DamagedReplicaException e) {
      LOG.debug("cannot save the pages of {} before checking them", key, e);
      return false;
    }
  }

  /**
   * Runs a reader of pages. Returns false if it has met a lost one.
   *
   * @throws IOException if the store cannot tell whether the page is lost
   */
  public static boolean isReadable(Runnable reader) throws IOException {
    try {
      reader.run();
      return true;
    } catch (DamagedReplicaException e) {
      if (e.origin() instanceof IOException cause && !(cause instanceof LostPageException)) {
        throw cause;
      }
      return false;
    }
  }

  /**
   * Returns a copy of a state that needs no stored page, or null if dots are lost. It reads no index.
   *
   * @throws IOException if the store cannot tell whether a page is lost
   */
  public static @Nullable Crdt<?> copyToHeap(Crdt<?> state) throws IOException {
    byte[][] encoded = new byte[1][];
    return isReadable(() -> encoded[0] = ReplicaCodec.encodePart(state))
        ? ReplicaCodec.decodePart(encoded[0], state.type())
        : null;
  }

  private boolean areStored(List<PageTree> trees) throws IOException {
    try {
      for (PageTree tree : trees) {
        file.verify(tree);
      }
      return true;
    } catch (LostPageException lost) {
      LOG.debug("cannot read {}", key, lost);
      return false;
    }
  }

  /** Reports a page that a sweep has missed, unless only an old version needs it. */
  void reportIfNeeded(LostPageException lost) throws IOException {
    PageRoot root = owner.roots.of(key);
    if (root != null && !areStored(content(root).trees())) {
      owner.suspect(key, String.valueOf(lost.getMessage()));
    }
  }

  private PagedState content(PageRoot root) {
    return PagedState.of(PagedState.open(key.type().empty(), root.links().toByteArray(), file));
  }

  /** Starts the search for the pages that must stay. */
  ReachablePages reachable() throws IOException {
    synchronized (rootLock) {
      // In this order, because the state of a new checkpoint may leave memory at any time.
      ReachablePages reachable = file.reachable();
      PageRoot root = owner.roots.of(key);
      if (!owner.store.loss().isEmpty()) {
        throw new IOException("the store is being repaired");
      }
      if (root != null) {
        content(root).trees().forEach(reachable::add);
      }
      return reachable;
    }
  }

  /** Ends a sweep that has kept some of the bytes that were stored at its start. */
  synchronized void swept(PageUsage atStart, long keptBytes) throws IOException {
    PageUsage next = new PageUsage(
        usage.nextId(), usage.storedBytes() - atStart.storedBytes() + keptBytes, usage.liveBytes());
    if (!next.equals(usage)) {
      byte[] record = owner.keys.pageUsage(key);
      owner.store.write(
          next.storedBytes() == 0
              ? new Batch().delete(record)
              : new Batch().put(record, next.encode()));
      usage = next;
    }
  }

  @Override
  public byte @Nullable [] read(long id) throws IOException {
    return owner.store.get(pageKeys.of(id));
  }

  @Override
  public synchronized void write(Map<Long, byte[]> pages, long nextNumber, long storedBytes)
      throws IOException {
    if (!owner.headroom.budget().take(storedBytes, false)) {
      throw new IOException("the disk is nearly full");
    }
    // A write that fails may still take effect.
    usage = new PageUsage(nextNumber, usage.storedBytes() + storedBytes, usage.liveBytes());
    Batch batch = new Batch();
    pages.forEach((id, page) -> batch.put(pageKeys.of(id), page));
    owner.store.write(batch.put(owner.keys.pageUsage(key), usage.encode()));
  }

  @Override
  public RuntimeException unreadable(IOException cause) {
    if (owner.isClosed) {
      return new NodeLeftException();
    }
    if (cause instanceof DamageException damage) {
      owner.damaged(damage);
    }
    owner.suspect(key, String.valueOf(cause.getMessage()));
    return DamagedReplicaException.ofPage(key, cause);
  }

  @Override
  public void spilled() {
    sweepIfNeeded();
  }

  @Override
  public void spillFailed(IOException cause) {
    LOG.warn("cannot save the pages of {} ({}); they stay in the heap", key, cause.getMessage());
  }
}
