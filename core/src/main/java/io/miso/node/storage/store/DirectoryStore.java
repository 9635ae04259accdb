package io.miso.node.storage.store;

import io.miso.node.identity.NodeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link KeyValueStore} in a directory. It adds to a {@link Database} what both libraries lack: detection of lost batches, salvage, recovery from a
 * failed write, freeing the space of deleted data, and a safe close.
 *
 * <p>Locks, in this order: {@code writer} serializes everything that changes files, apart from compactions. The read lock of {@code handle} is held during every other use of
 * the database, and its write lock to close or replace the database, because RocksDB crashes the JVM if it is used after closing.
 */
final class DirectoryStore implements KeyValueStore {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryStore.class);

  private static final NodeClock CLOCK = NodeClock.system();
  private static final long MIN_RECLAIM_DELAY_MS = 10_000;
  private static final long MAX_RECLAIM_DELAY_MS = 120_000;
  private static final int PAUSE_PER_WORK = 50;

  private final StoreFiles files;
  private final Path directory;
  private final Backend backend;
  private final Scheduler scheduler;
  private final UnaryOperator<IOException> explained;
  private final Object writer = new Object();
  private final ReentrantReadWriteLock handle = new ReentrantReadWriteLock();
  private final DeferredTask reclaiming;
  private final DeferredTask copying;
  private volatile long reclaimDelayMs = MIN_RECLAIM_DELAY_MS;
  private volatile Loss loss = Loss.NONE;
  private volatile boolean closed;

  /** Null if the store is closed, or if even opening it read-only failed. */
  private @Nullable Database database;

  /** Null unless the database accepts writes. */
  private @Nullable AcknowledgedSequence acknowledged;

  /** The compact copy in progress. Setting it to null abandons it, as a failed write must: the copy cannot know whether that took effect. */
  private volatile @Nullable LiveCopy liveCopy;

  /** Damage that a compaction has met. Writes report it until the store is salvaged. */
  private volatile @Nullable DamageException unreportedDamage;

  /** After a failed compaction, the next one waits until it would save this much. */
  private long compactAboveBytes;

  private DirectoryStore(
      StoreFiles files,
      Backend backend,
      Scheduler scheduler,
      UnaryOperator<IOException> explained) {
    this.files = files;
    this.directory = files.current();
    this.backend = backend;
    this.scheduler = scheduler;
    this.explained = explained;
    this.reclaiming = new DeferredTask(scheduler, this::reclaim);
    this.copying = new DeferredTask(scheduler, this::compactByCopying);
  }

  /** Opens or creates a store, and salvages it if necessary. The store owns the backend, even if this fails. */
  static DirectoryStore open(
      StoreFiles files, Backend backend, Scheduler scheduler, UnaryOperator<IOException> explained)
      throws IOException {
    DirectoryStore store = new DirectoryStore(files, backend, scheduler, explained);
    boolean opened = false;
    try {
      synchronized (store.writer) {
        store.start();
      }
      opened = true;
      return store;
    } finally {
      if (!opened) {
        store.close();
      }
    }
  }

  private void start() throws IOException {
    if (!files.exists()) {
      Path created = files.newScratchDirectory();
      backend.create(created).close();
      files.replaceWith(created);
    }
    loss = LossFile.read(directory);
    try {
      reopen(false);
    } catch (DamageException e) {
      rebuild(e);
    } catch (IOException e) {
      // A bad sector looks like any other I/O error. Only a full check distinguishes them.
      LOG.debug("cannot open {}; checking it", directory, e);
      salvage();
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) throws IOException {
    handle.readLock().lock();
    try {
      return database().get(key);
    } finally {
      handle.readLock().unlock();
    }
  }

  @Override
  public boolean mayContain(byte[] key) {
    if (closed || !handle.readLock().tryLock()) {
      return true;
    }
    try {
      return database == null || database.mayContain(key);
    } finally {
      handle.readLock().unlock();
    }
  }

  @Override
  public void scan(KeyRange range, Visitor visitor) throws IOException {
    handle.readLock().lock();
    try {
      Database open = database();
      if (!range.isEmpty()) {
        open.scan(range, visitor);
      }
    } finally {
      handle.readLock().unlock();
    }
  }

  @Override
  public long estimateBytes(List<KeyRange> ranges) throws IOException {
    handle.readLock().lock();
    try {
      long bytes = 0;
      for (KeyRange range : ranges) {
        bytes += database().estimateBytes(range);
      }
      return bytes;
    } finally {
      handle.readLock().unlock();
    }
  }

  @Override
  public void write(Batch batch) throws IOException {
    synchronized (writer) {
      requireOpen();
      DamageException damage = unreportedDamage;
      if (damage != null) {
        throw damage;
      }
      try {
        append(batch);
      } catch (DamageException e) {
        throw e;
      } catch (IOException e) {
        throw explained.apply(e);
      }
      LiveCopy following = liveCopy;
      if (following != null) {
        follow(following, batch);
      }
      reclaiming.request(reclaimDelayMs);
      if (needsCompactCopy()) {
        copying.request(0);
      }
    }
  }

  private void append(Batch batch) throws IOException {
    AcknowledgedSequence sequence = acknowledged == null ? resume() : acknowledged;
    boolean written = false;
    try {
      Database open = database();
      open.write(batch);
      sequence.set(open.sequence());
      written = true;
    } finally {
      if (!written) {
        stopWriting();
      }
    }
  }

  /** Reopens the database after a failed write. That blocks readers, so a cheap test of the disk comes first. */
  private AcknowledgedSequence resume() throws IOException {
    files.finishReplacement();
    files.requireWritable();
    return reopen(false);
  }

  private void follow(LiveCopy following, Batch batch) {
    try {
      if (following.follow(batch)) {
        following.step();
      }
    } catch (IOException e) {
      liveCopy = null;
      compactionFailed(e);
    }
  }

  @Override
  public void reclaimSoon() {
    reclaiming.requestAnother(0);
  }

  /** Frees the space of deleted data in place. Pauses in proportion to the work, so that it takes a small share of the CPU. */
  private void reclaim() {
    long beganMs = CLOCK.steadyMillis();
    try {
      Database open;
      synchronized (writer) {
        if (acknowledged == null) {
          return;
        }
        open = database();
      }
      open.reclaim();
      long pauseMs = PAUSE_PER_WORK * (CLOCK.steadyMillis() - beganMs);
      reclaimDelayMs = Math.max(MIN_RECLAIM_DELAY_MS, Math.min(MAX_RECLAIM_DELAY_MS, pauseMs));
    } catch (IOException e) {
      reclaimDelayMs = MAX_RECLAIM_DELAY_MS;
      compactionFailed(e);
    }
  }

  /** The caller holds {@code writer}. */
  private boolean needsCompactCopy() throws IOException {
    return acknowledged != null && database().reclaimableBytes() > compactAboveBytes;
  }

  /** Replaces the database with a compact copy. Writes wait only while the two are exchanged. */
  private void compactByCopying() {
    try {
      synchronized (writer) {
        if (!needsCompactCopy()) {
          return;
        }
        compactAboveBytes = database().reclaimableBytes() * 5 / 4;
      }
      Path scratch = files.newScratchDirectory();
      try (LiveCopy copy = new LiveCopy(this, backend, scratch)) {
        switchTo(copy, scratch);
      } finally {
        liveCopy = null;
        DurableFiles.delete(scratch);
      }
    } catch (IOException e) {
      compactionFailed(e);
    }
  }

  private void switchTo(LiveCopy copy, Path scratch) throws IOException {
    synchronized (writer) {
      liveCopy = acknowledged == null ? null : copy;
    }
    boolean more = true;
    while (more && liveCopy != null) {
      more = copy.step();
    }
    synchronized (writer) {
      if (liveCopy != null) {
        copy.finish();
        LossFile.write(scratch, loss);
        replaceWith(scratch);
        compactAboveBytes = 0;
      }
    }
  }

  private void compactionFailed(IOException failure) {
    if (failure instanceof DamageException damage) {
      // The caller expects a new loss only from salvage().
      unreportedDamage = damage;
    } else if (!closed) {
      LOG.warn("cannot compact {}: {}. Retrying later.", directory, failure.getMessage());
    }
  }

  @Override
  public Loss salvage() throws IOException {
    synchronized (writer) {
      requireOpen();
      files.finishReplacement();
      try {
        reopen(true);
      } catch (DamageException e) {
        rebuild(e);
      }
      unreportedDamage = null;
      return loss;
    }
  }

  /** Opens the database for writing. If that fails, it stays readable as far as possible. */
  private AcknowledgedSequence reopen(boolean checkAllData) throws IOException {
    if (database != null) {
      // Stops RocksDB's background work, which would change the files during the check.
      switchToReadOnly();
    }
    long recovered = backend.check(directory, checkAllData);
    if (recovered < AcknowledgedSequence.read(directory)) {
      throw new DamageException("acknowledged writes are missing", null);
    }
    handle.writeLock().lock();
    try {
      closeDatabase();
      database = backend.open(directory);
      acknowledged = AcknowledgedSequence.open(directory, scheduler);
      return acknowledged;
    } catch (IOException e) {
      switchToReadOnly();
      throw e;
    } finally {
      handle.writeLock().unlock();
    }
  }

  private void switchToReadOnly() {
    handle.writeLock().lock();
    try {
      closeDatabase();
      long expected = AcknowledgedSequence.read(directory);
      Database readOnly = backend.openReadOnly(directory);
      if (readOnly.sequence() >= expected) {
        database = readOnly;
      } else {
        readOnly.close(); // It would report lost keys as absent before the loss is known.
      }
    } catch (IOException e) {
      LOG.debug("cannot open {} read-only; reads fail until it is reopened", directory, e);
    } finally {
      handle.writeLock().unlock();
    }
  }

  /** Replaces the database with a copy of its readable entries. */
  private void rebuild(DamageException damage) throws IOException {
    LOG.warn("{} is damaged ({}); salvaging it", directory, damage.getMessage());
    Path copy = files.newScratchDirectory();
    try {
      Backend.Extracted extracted = StoreCopy.copy(backend, directory, copy, () -> closed);
      Loss total = loss.plus(extracted.loss());
      LossFile.write(copy, total);
      keepAside(extracted);
      loss = total;
      replaceWith(copy);
    } finally {
      DurableFiles.delete(copy);
    }
  }

  private void keepAside(Backend.Extracted extracted) throws IOException {
    List<Path> suspect = new ArrayList<>(DurableFiles.list(directory));
    suspect.removeAll(extracted.soundFiles());
    Path kept = files.keepAside(suspect);
    LOG.warn(
        "salvaged {}: {} key ranges are affected, recent writes are {}. The damaged files are in {}; delete them when they are no longer needed.",
        directory,
        extracted.loss().ranges().size(),
        extracted.loss().recentWrites() ? "lost" : "intact",
        kept);
  }

  private void replaceWith(Path copy) throws IOException {
    handle.writeLock().lock();
    try {
      closeDatabase();
      files.replaceWith(copy);
      reopen(false);
    } finally {
      handle.writeLock().unlock();
    }
  }

  @Override
  public Loss loss() {
    return loss;
  }

  @Override
  public void clearLoss() throws IOException {
    synchronized (writer) {
      requireOpen();
      files.finishReplacement();
      LossFile.write(directory, Loss.NONE);
      loss = Loss.NONE;
    }
  }

  @Override
  public Snapshot snapshot() throws IOException {
    requireOpen();
    Path checkpoint = files.newScratchDirectory();
    boolean taken = false;
    // The check has its own backend, so that it neither delays close() nor evicts the cache.
    try (Backend verifier = backend.independent()) {
      checkpoint(checkpoint);
      AcknowledgedSequence.create(checkpoint, verifier.check(checkpoint, true));
      Snapshot snapshot = new Snapshot(checkpoint);
      taken = true;
      return snapshot;
    } finally {
      if (!taken) {
        DurableFiles.delete(checkpoint);
      }
    }
  }

  private void checkpoint(Path checkpoint) throws IOException {
    try (FileCopies copies = new FileCopies()) {
      synchronized (writer) {
        requireOpen();
        if (acknowledged == null) {
          resume();
        }
        database().checkpoint(checkpoint, copies);
        LossFile.write(checkpoint, loss);
      }
      copies.finish();
    }
  }

  @Override
  public void close() {
    closed = true;
    synchronized (writer) {
      handle.writeLock().lock();
      try {
        closeDatabase();
      } finally {
        handle.writeLock().unlock();
      }
    }
    reclaiming.stop();
    copying.stop();
    synchronized (writer) {
      backend.close();
    }
  }

  private void closeDatabase() {
    stopWriting();
    if (database != null) {
      database.close();
      database = null;
    }
  }

  private void stopWriting() {
    liveCopy = null;
    if (acknowledged != null) {
      try {
        acknowledged.close();
      } catch (IOException e) {
        LOG.warn("cannot sync and close a file in {}", directory, e);
      }
      acknowledged = null;
    }
  }

  /** The caller holds {@code writer} or {@code handle}. */
  private Database database() throws IOException {
    if (database == null) {
      requireOpen();
      throw new DamageException(directory + " could not be reopened", null);
    }
    return database;
  }

  private void requireOpen() throws IOException {
    if (closed) {
      throw new IOException("the store is closed");
    }
  }
}
