package io.miso.node.storage;

import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.storage.Checkpointer.Progress;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Metadata;
import io.miso.node.storage.journal.Journal;
import io.miso.node.storage.journal.JournalEntry;
import io.miso.node.storage.recovery.Repair;
import io.miso.node.storage.store.DamageException;
import io.miso.node.storage.store.KeyValueStore;
import io.miso.node.storage.store.Loss;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything that a running node writes: commits, checkpoints, and repairs after damage. One thread
 * at a time calls it.
 */
final class StoreWriter {
  private static final Logger LOG = LoggerFactory.getLogger(StoreWriter.class);

  /** A second salvage finds damage that appeared during the first. */
  private static final int MAX_REPAIRS = 3;

  private static final int MAX_REUSED_BYTES = 1 << 20;

  /** A step that may meet damage, and is then repeated. */
  interface Step<T> {
    T run() throws IOException;
  }

  private final KeyValueStore store;
  private final Journal journal;
  private final List<LifeStorage> lives;
  private final NodeRecords records;

  private RecordBuffer entryBuffer = new RecordBuffer(0);
  private Metadata stored;
  private @Nullable PendingWrite unwritten;

  /** True if the lives hold changes that they took for a commit that is not staged yet. */
  private boolean hasTaken;

  /** The number of the last commit that was staged. */
  private long staged;

  private volatile long committed;

  /** Odd while the store may show a loss that is not repaired yet. */
  private volatile int repairEpoch;

  private @Nullable IOException fatal;

  /** @param lives the present life is the last; lives that have ended are removed once they are deleted */
  StoreWriter(
      KeyValueStore store,
      Metadata stored,
      Journal journal,
      List<LifeStorage> lives,
      NodeRecords records) {
    this.store = store;
    this.stored = stored;
    this.journal = journal;
    this.lives = lives;
    this.records = records;
    this.staged = stored.head().commit();
    this.committed = staged;
  }

  /** Returns the number of the last commit on disk. Thread-safe. */
  long committed() {
    return committed;
  }

  /** Returns a number that no commit has before one includes all changes up to now, even if a failed commit is repeated first. */
  long catchUpCommit() {
    return staged + 2;
  }

  /** Returns a number that changes when a repair begins and when it ends, and is odd in between. Thread-safe. */
  int repairEpoch() {
    return repairEpoch;
  }

  /**
   * Appends all changes to the journal. Returns false if there was nothing to write.
   *
   * @param take makes each life take its changes
   * @param minNumber if above 0, a commit with at least this number is written in any case
   */
  boolean commit(Runnable take, long minNumber) throws IOException {
    return repairing(() -> {
      if (hasTaken) {
        append(0);
      }
      take.run();
      hasTaken = true;
      return append(minNumber);
    });
  }

  private boolean append(long minNumber) throws IOException {
    PendingWrite write = new PendingWrite();
    JournalEntry entry = new JournalEntry(entryBuffer);
    List<LifeStorage> remaining = new ArrayList<>(lives.size());
    List<LifeStorage> snapshot = List.copyOf(lives);
    for (LifeStorage life : snapshot) {
      // A life may have got a successor, and ended, since the snapshot.
      if (life.hasEnded() && !life.equals(snapshot.get(snapshot.size() - 1))) {
        life.checkpoints.deleteAll(write.batch);
        write.whenWritten(() -> {
          lives.remove(life);
          life.checkpointer.abandonRequests();
        });
      } else {
        life.stage(entry, write);
        remaining.add(life);
      }
    }
    long next = journal.next();
    if (!entry.isEmpty()) {
      byte[] encoded = entry.encode();
      int deltas = entry.deltas();
      int count = entry.records();
      if (encoded.length > MAX_REUSED_BYTES) {
        entryBuffer = new RecordBuffer(0);
      }
      write.batch.put(Keys.entry(next++), encoded);
      write.whenWritten(() -> journal.appended(encoded.length, count, deltas));
    }
    stageMetadata(remaining, journal.first(), next, minNumber, write);
    hasTaken = false;
    return write(write);
  }

  /** Writes one batch of checkpoints, or shortens the journal. Returns true if more may be due. */
  boolean maintain() throws IOException {
    return repairing(() -> {
      for (LifeStorage life : lives) {
        life.checkpoints.pages.requireSoundStore();
        life.index.refillDamageExamples();
      }
      int dirty = dirtyReplicas();
      if (journal.isFull()
          || journal.hasRetiredEntries()
          || journal.isWasteful(this::checkpointBytes)) {
        return shorten(journal.youngStart()) || copyWithheld();
      } else if (journal.isCrowded(dirty)) {
        Progress progress = checkpoint(journal.youngStart());
        return progress.anyDue() && !progress.isBlocked();
      } else if (lives.stream().anyMatch(life -> life.checkpointer.hasRequests())) {
        return !checkpoint(0).isBlocked();
      } else if (journal.isWorthClearing() && dirty == 0) {
        deleteEntriesBefore(journal.next());
        return true;
      }
      return false;
    });
  }

  void writeIndexRows(IndexStore.Stager rows) throws IOException {
    var unused = repairing(() -> {
      PendingWrite write = new PendingWrite();
      rows.stage(write.batch);
      return write(write);
    });
  }

  int dirtyReplicas() {
    int count = 0;
    for (LifeStorage life : lives) {
      count += life.dirtyReplicas();
    }
    return count;
  }

  private long checkpointBytes() {
    return lives.stream().mapToLong(LifeStorage::checkpointBytes).sum();
  }

  /** Takes one step towards an empty journal. Returns true if it is not empty yet, and another step may help. */
  boolean drain() throws IOException {
    return repairing(this::drainStep);
  }

  private boolean drainStep() throws IOException {
    return journal.first() < journal.next()
        && shorten(journal.next())
        && journal.first() < journal.next();
  }

  /** Returns false if the checkpoints that keep the entries before a position have to wait. */
  private boolean shorten(long position) throws IOException {
    Progress progress = checkpoint(position);
    if (progress.anyDue()) {
      return !progress.isBlocked();
    }
    deleteEntriesBefore(position);
    lives.forEach(life -> life.checkpointer.caughtUp());
    return true;
  }

  /** Moves the records of replicas that await a repair out of the old half. Returns false if it has none, or if the disk lacks the space. */
  private boolean copyWithheld() throws IOException {
    LifeStorage present = lives.get(lives.size() - 1);
    PendingWrite write = new PendingWrite();
    JournalEntry entry = new JournalEntry();
    present.checkpointer.copyWithheld(journal.youngStart(), entry, write);
    if (entry.isEmpty()) {
      return false;
    }
    byte[] encoded = entry.encode();
    // Without the copy, the journal would soon grow by another half.
    if (encoded.length > journal.maxHalfBytes()
        && !present.checkpoints.headroom.budget().take(encoded.length, false)) {
      return false;
    }
    write.batch.put(Keys.entry(journal.next()), encoded);
    // A copy that counted towards the young half could fill it, and be copied again at once.
    write.whenWritten(() -> journal.appended(0, 0, 0));
    stageMetadata(List.copyOf(lives), journal.first(), journal.next() + 1, 0, write);
    return write(write);
  }

  private Progress checkpoint(long neededBefore) throws IOException {
    PendingWrite write = new PendingWrite();
    Progress progress = Progress.NONE;
    for (LifeStorage life : lives) {
      progress = progress.and(life.checkpointer.stage(neededBefore, write));
    }
    stageMetadata(List.copyOf(lives), journal.first(), journal.next(), 0, write);
    write(write);
    return progress;
  }

  private void deleteEntriesBefore(long position) throws IOException {
    PendingWrite write = new PendingWrite();
    journal.deleteBefore(position, write.batch);
    write.whenWritten(() -> journal.deletedBefore(position));
    stageMetadata(List.copyOf(lives), position, journal.next(), 0, write);
    write(write);
  }

  /**
   * Adds the node's own records if they have changed. This comes last in every write: they must
   * include each replica id that a state uses, and the end of each session whose results it omits.
   */
  private void stageMetadata(
      List<LifeStorage> alive,
      long firstEntry,
      long nextEntry,
      long minNumber,
      PendingWrite write) {
    Metadata next = records.current(alive, stored.head().commit(), firstEntry, nextEntry);
    if (minNumber == 0 && next.equals(stored)) {
      return;
    }
    staged = Math.max(staged + 1, minNumber);
    Metadata numbered = next.withCommit(staged);
    numbered.write(repairEpoch % 2 == 0 ? stored : null, write.batch);
    write.whenWritten(() -> {
      stored = numbered;
      committed = numbered.head().commit();
    });
  }

  /** Returns false if there was nothing to write. */
  private boolean write(PendingWrite write) throws IOException {
    unwritten = write;
    finishWrite();
    return !write.batch.isEmpty();
  }

  private void finishWrite() throws IOException {
    PendingWrite write = unwritten;
    if (write != null) {
      if (!write.batch.isEmpty()) {
        store.write(write.batch);
      }
      unwritten = null;
      write.written();
    }
  }

  /** Runs a step after any unfinished repair or write, and repeats it if it meets damage. */
  private <T> T repairing(Step<T> step) throws IOException {
    DamageException damage = null;
    for (int repairs = 0; ; repairs++) {
      try {
        repairIfNeeded(damage);
        finishWrite();
        return step.run();
      } catch (DamageException e) {
        if (repairs == MAX_REPAIRS) {
          throw e;
        }
        damage = e;
      }
    }
  }

  /**
   * Repairs the store if damage was found, or if the last repair did not finish.
   *
   * @throws UncheckedIOException if the loss cannot be repaired under a running engine. The node has to stop; its next start recovers.
   */
  void repairIfNeeded(@Nullable DamageException damage) throws IOException {
    if (damage != null) {
      LOG.error("the data directory is damaged ({}); checking all of it", damage.getMessage());
    }
    if (damage != null || repairEpoch % 2 != 0) {
      repair();
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // there is one writer
  private void repair() throws IOException {
    if (fatal != null) {
      throw new UncheckedIOException(fatal);
    }
    repairEpoch |= 1;
    Loss loss = store.salvage();
    List<Repair> repairs =
        lives.stream().map(life -> new Repair(life.checkpoints, loss)).toList();
    if (loss.recentWrites() || !repairs.stream().allMatch(Repair::isLocal)) {
      throw stop(
          "the data directory is damaged too widely to be repaired while the node runs; start the node again");
    }
    lives.forEach(life -> life.checkpoints.pages.suspectOpen(loss));
    finishWrite();
    for (Repair repair : repairs) {
      var unused = repair.run();
    }
    for (LifeStorage life : lives) {
      life.index.loadDamaged();
    }
    // Memory has everything that the journal and the node's own records had.
    boolean journalLost = loss.overlaps(Keys.entries(journal.first(), journal.next()));
    while (journalLost && journal.first() < journal.next()) {
      if (!shorten(journal.next())) {
        throw stop(
            "the journal is damaged, and its checkpoints cannot be written; start the node again");
      }
    }
    PendingWrite write = new PendingWrite();
    stageMetadata(List.copyOf(lives), journal.first(), journal.next(), staged + 1, write);
    lives.forEach(life -> life.ordered.rewrite(write));
    write(write);
    store.clearLoss();
    repairEpoch++;
  }

  private UncheckedIOException stop(String reason) {
    fatal = new IOException(reason);
    return new UncheckedIOException(fatal);
  }
}
