package io.miso.node.storage.journal;

import io.miso.node.storage.format.Keys;
import io.miso.node.storage.store.Batch;
import java.util.function.LongSupplier;

/**
 * The extent of the journal, and when it has to be shortened.
 *
 * <p>The journal has an old and a young half. When the young half is full, the replicas that still
 * need the old half are checkpointed, the old half is deleted, and the young one becomes the old one.
 * A small state that keeps changing is written whole once per half, so it is never checkpointed. The
 * journal is shortened early if that frees much space, for example after large values were deleted.
 *
 * <p>Only the thread that commits uses this class, apart from {@link #isOverdue}.
 */
public final class Journal {

  /**
   * The size of each half. Recovery reads every record, and writes one checkpoint per replica.
   *
   * @param bytes the usual size
   * @param maxBytes the size to which a half grows if its replicas are large
   * @param burstReplicas replaces {@code replicas} during a burst, and when deciding whether writes wait for checkpoints
   */
  public record Limits(long bytes, int replicas, long maxBytes, int burstReplicas) {
    public Limits(long bytes, int replicas) {
      this(bytes, replicas, bytes, replicas);
    }

    /** For a {@code Disk}, whose keys are all in the heap. */
    public static final Limits SMALL = new Limits(64 * 1024, 1_000);

    /** Returns limits with which recovery takes at most about half of the heap, and seconds unless it follows a burst. */
    public static Limits forHeap(long heapBytes) {
      return new Limits(
          Math.min(16 << 20, heapBytes / 16),
          (int) Math.min(250_000, heapBytes / 2_100),
          Math.min(256 << 20, heapBytes / 16),
          (int) Math.min(1_200_000, heapBytes / 2_100));
    }
  }

  /** Charged per delta, because recovery keeps and joins each of them. */
  private static final long DELTA_BYTES = 200;

  /**
   * A half grows until it has room for this many states of each replica. Short-lived replicas are then deleted before they need a checkpoint. Recovery reads that many
   * records in less time than it needs for the replica's checkpoint, so the growth at most doubles its time.
   */
  private static final int STATES_PER_REPLICA = 8;

  /** A half stops growing at this many records for each replica of its limit, because small records take longer to read than their size suggests. */
  private static final int RECORDS_PER_REPLICA = 3;

  /** Shortening the journal early must free this many times the bytes of the checkpoints that it needs. */
  private static final int FREED_PER_CHECKPOINTED = 4;

  /** Fewer entries are deleted one by one, because range deletions slow down reads. */
  private static final int MIN_RANGE_DELETION = 64;

  /** Recovery replays fewer new replicas in a small part of a start. */
  private static final int MIN_LOAD_REPLICAS = 10_000;

  private final Limits limits;
  private long first;
  private long youngStart;
  private long next;
  private long oldBytes;
  private long youngBytes;
  private int youngReplicas;
  private long youngRecords;
  private long youngStateBytes;
  private long oldDeletedBytes;
  private long youngDeletedBytes;
  private long appendedRecords;
  private volatile boolean overdue;

  /** The replicas that were created since the start or {@link #retireEntries}, less the removed ones. */
  private long addedReplicas;

  /** The entries before this position are to be deleted, however small the journal is. */
  private long retiredBefore;

  /** True during a peer's scan or a client's bulk load. Checkpoints then wait until the burst limit, so that they do not compete for the CPU. */
  private boolean isInBurst;

  /** Starts an empty journal. */
  public Journal(Limits limits, long next) {
    this.limits = limits;
    this.first = next;
    this.youngStart = next;
    this.next = next;
  }

  /** Continues a journal that a start could not delete. Its entries form the old half, and are retired. */
  public Journal(Limits limits, long first, long next, long bytes) {
    this(limits, next);
    this.first = first;
    this.oldBytes = bytes;
    this.retiredBefore = next;
  }

  /** See {@link Limits#maxBytes}. Thread-safe. */
  public long maxHalfBytes() {
    return limits.maxBytes();
  }

  public long first() {
    return first;
  }

  public long youngStart() {
    return youngStart;
  }

  public long next() {
    return next;
  }

  /**
   * Counts a replica that has its first record in the young half.
   *
   * @param stateBytes the size of the record if it is a whole state, and otherwise 0
   */
  public void countReplica(long stateBytes) {
    youngReplicas++;
    youngStateBytes += stateBytes;
  }

  /** Counts bytes that a state has lost in the young half. Earlier entries or its checkpoint may still hold them. */
  public void countDeleted(long bytes) {
    youngDeletedBytes += bytes;
  }

  /** Counts created replicas, or removed ones if the number is negative. */
  public void countAdded(int replicas) {
    addedReplicas += replicas;
  }

  /**
   * Returns true if the data has grown by at least half of the replicas that lack a checkpoint. A workload that rewrites or replaces its keys does not
   * repeat that.
   */
  public boolean holdsLoad(int dirtyReplicas) {
    return addedReplicas >= Math.max(MIN_LOAD_REPLICAS, dirtyReplicas / 2) && isWorthClearing();
  }

  /** Returns the number of records since the start. */
  public long appendedRecords() {
    return appendedRecords;
  }

  public void appended(long bytes, int records, int deltas) {
    appendedRecords += records;
    youngRecords += records;
    next++;
    youngBytes += bytes + DELTA_BYTES * deltas;
    overdue = fill(limits.burstReplicas()) > 1.25;
  }

  public void setBurst(boolean inBurst) {
    isInBurst = inBurst;
  }

  /** Marks all present entries for deletion. */
  public void retireEntries() {
    retiredBefore = next;
    addedReplicas = 0;
  }

  public boolean hasRetiredEntries() {
    return first < retiredBefore;
  }

  /** Returns true if the old half has to be deleted. */
  public boolean isFull() {
    return fill(isInBurst ? limits.burstReplicas() : limits.replicas()) >= 1;
  }

  /** Returns true if so many replicas lack a checkpoint that the work should start before the young half is full. */
  public boolean isCrowded(int dirtyReplicas) {
    return dirtyReplicas > 1.25 * limits.replicas()
        && !(isInBurst && limits.burstReplicas() > limits.replicas());
  }

  /** Returns true if checkpoints lag behind, so that writes to further replicas should wait. */
  public boolean isOverdue() {
    return overdue;
  }

  /** Returns true if commits have to wait for checkpoints. */
  public boolean isOverfull() {
    return fill(limits.burstReplicas()) > 1.5;
  }

  /** Returns true if deleting all entries would free enough space to justify a write. */
  public boolean isWorthClearing() {
    return oldBytes + youngBytes > limits.bytes() / 16;
  }

  /**
   * Returns true if deleted data, or halves that grew for states which no longer need them, justify deleting the old half early.
   *
   * @param checkpointBytes the size of the checkpoints that an empty journal needs
   */
  public boolean isWasteful(LongSupplier checkpointBytes) {
    long grown = Math.max(0, oldBytes + youngBytes - 2 * limits.bytes());
    long deleted = oldDeletedBytes + youngDeletedBytes;
    return deleted + grown > limits.bytes() / 4
        && deleted / FREED_PER_CHECKPOINTED + grown / (2 * STATES_PER_REPLICA)
            > checkpointBytes.getAsLong();
  }

  private double fill(int replicas) {
    long grown = Math.min(limits.maxBytes(), STATES_PER_REPLICA * youngStateBytes);
    double ofUsual = (double) youngBytes / limits.bytes();
    double ofGrown = Math.max(
        (double) youngBytes / Math.max(1, grown),
        (double) youngRecords / RECORDS_PER_REPLICA / replicas);
    return Math.max(Math.min(ofUsual, ofGrown), (double) youngReplicas / replicas);
  }

  /** Adds the deletion of the entries before a position to a batch. */
  public void deleteBefore(long position, Batch batch) {
    if (position - first >= MIN_RANGE_DELETION) {
      // From 0, so that the store also drops the tombstones of earlier deletions.
      batch.deleteRange(Keys.entries(0, position));
    } else {
      for (long entry = first; entry < position; entry++) {
        batch.delete(Keys.entry(entry));
      }
    }
  }

  /** Notes that the old half or the whole journal was deleted, and starts a new young half. */
  public void deletedBefore(long position) {
    first = position;
    oldBytes = position == next ? 0 : youngBytes;
    oldDeletedBytes = position == next ? 0 : youngDeletedBytes;
    youngStart = next;
    youngBytes = 0;
    youngDeletedBytes = 0;
    youngReplicas = 0;
    youngRecords = 0;
    youngStateBytes = 0;
    overdue = false;
  }
}
