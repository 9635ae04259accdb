package io.miso.node.replication.antientropy;

import io.miso.grpc.replication.v1.DigestList;
import io.miso.grpc.replication.v1.DigestRange;
import io.miso.grpc.replication.v1.Digests;
import io.miso.grpc.replication.v1.Fingerprint;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the replicas that differ between two nodes, by range-based set reconciliation (Meyer,
 * "Range-Based Set Reconciliation", SRDS 2023). An equal range of key hashes costs one fingerprint;
 * other ranges are split until they are short enough to list. Pure. Each frame is answered from the
 * current state alone, so frames may be lost, duplicated or delayed: the next round repairs any
 * remaining differences.
 *
 * <p>A CRDT is skipped if it differs because of a change in flight, or if the peer is known to have
 * all of it. It is skipped only for as long as a change takes to arrive, and never twice in a row,
 * so that continuous changes cannot hide a link that delivers nothing.
 *
 * <p>If very many ranges differ, only part of a frame is processed, and the next frame starts at
 * another offset. Replicas that change constantly therefore cannot starve the ranges after them.
 */
public final class Reconciliation {

  /** Provides knowledge about the peer, and receives the results of processing a frame. */
  public interface View {

    /** Returns true if changes of the replica are in flight to the peer. */
    boolean isOnItsWay(CopyDigest copy);

    /** Returns true if the replica is changing, and all that the peer lacks of it is certain to arrive. This node does not repair it. */
    default boolean isStreaming(CopyDigest copy) {
      return false;
    }

    /** Returns true if the peer is known to have all of the replica. */
    boolean isKnown(CopyDigest copy);

    /** Returns true if changes may just have been lost on another route, so that a change in flight excuses no difference. */
    default boolean isUrgent() {
      return false;
    }

    /** Returns false if the peer accepts no state of the replica from this node. */
    default boolean maySend(CopyDigest copy) {
      return true;
    }

    /** Reports that the peer lacks part of the replica. */
    void repair(CopyDigest copy);

    /** Reports that the peer lacks the whole replica. */
    default void repairAll(CopyDigest copy) {
      repair(copy);
    }

    /** Returns true if bulk transfers will send all compared functions, so that repairs are unnecessary. */
    default boolean getsEverythingInBulk() {
      return false;
    }

    /** Reports that the peer has an equal replica. */
    void same(CopyDigest copy);

    /**
     * Reports that all replicas with hashes from first to last, inclusive, are equal on the peer.
     */
    void same(DigestTable table, long first, long last);
  }

  /** A list of this length costs about as much as the next level of fingerprints. */
  private static final int LISTED = 48;

  private static final int PARTS = 16;

  /** The limit per frame. Further ranges wait for the next round. */
  private static final int MOST_RANGES = 4096;

  /** The digests that one frame may read from disk, which takes about a tenth of a second. */
  private static final long MAX_DISK_COST = 200_000;

  /** This many evicted replicas are within the disk budget of a frame, even if each needs a scan of its own. */
  static final long ALWAYS_EXAMINED = MAX_DISK_COST / 20;

  /** The fractional parts of its multiples are spread evenly, even if only every nth is used. */
  private static final double GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

  private static final long LAST = -1;

  private final View view;
  private final long maxEvicted;

  /** The skipped hashes, and the end of each one's grace period. */
  private final NavigableMap<Long, Long> leftOut = new TreeMap<>(Long::compareUnsigned);

  private long nowMs;

  /** The number of frames that were only partly processed. */
  private long partial;

  /** The number of evicted replicas that this frame may still list or repair. */
  private long evictedLeft;

  /** The number of evicted replicas that this round has repaired. */
  private long evictedRepaired;

  /** The number of rounds started since one repaired an evicted replica. */
  private long fruitless;

  public Reconciliation(View view) {
    this(view, Long.MAX_VALUE);
  }

  /** @param maxEvicted about this many evicted replicas are listed or repaired per frame */
  Reconciliation(View view, long maxEvicted) {
    this.view = view;
    this.maxEvicted = maxEvicted;
  }

  /** Returns true if this round repaired so many evicted replicas that it may have left some out. */
  boolean mayHaveLeftSome() {
    return evictedRepaired > maxEvicted / LISTED;
  }

  /** Returns true if this round and the previous two found no evicted replica that the peer lacks. */
  boolean findsNoMore() {
    return fruitless > 2 && evictedRepaired == 0;
  }

  /** Notes that earlier rounds no longer show which data the peer lacks. */
  void mayFindMore() {
    fruitless = 0;
  }

  private void begin() {
    fruitless = evictedRepaired == 0 ? fruitless + 1 : 1;
    evictedRepaired = 0;
  }

  /** Starts a round, and returns its first frame. */
  public Digests start(DigestTable table) {
    begin();
    leftOut.keySet().removeIf(hash -> !table.hasInMemory(hash));
    return Digests.newBuilder().addRanges(fingerprint(table, 0, LAST)).build();
  }

  /** Returns true if the frame starts a round of the peer. */
  static boolean isStart(Digests frame) {
    return frame.getRangesCount() == 1
        && frame.getRanges(0).hasFingerprint()
        && frame.getRanges(0).getFirst() == 0
        && frame.getRanges(0).getLast() == LAST;
  }

  /** Processes a frame from the peer, and returns the response if there is one. */
  Optional<Digests> take(Digests frame, DigestTable table, long now) {
    nowMs = now;
    Digests.Builder answer = Digests.newBuilder();
    evictedLeft = maxEvicted;
    if (isStart(frame)) {
      begin();
    }
    int count = frame.getRangesCount();
    int from = (int) (partial * GOLDEN_RATIO % 1 * count);
    for (int i = 0; i < count; i++) {
      if (Math.max(i, answer.getRangesCount()) >= MOST_RANGES
          || evictedLeft <= 0
          || table.diskCost() >= MAX_DISK_COST) {
        partial++;
        break;
      }
      DigestRange range = frame.getRanges((from + i) % count);
      switch (range.getContentCase()) {
        case FINGERPRINT -> compare(range, table, answer);
        case EQUAL -> {
          if (range.getEqual().equals(table.fingerprint(range.getFirst(), range.getLast()))) {
            same(table, range.getFirst(), range.getLast());
          }
        }
        case ALL -> compareAll(range, table, answer);
        case DIFFERING -> repairDiffering(range.getDiffering(), table);
        case CONTENT_NOT_SET -> {
          // From a later version.
        }
      }
    }
    return answer.getRangesCount() == 0 ? Optional.empty() : Optional.of(answer.build());
  }

  private void compare(DigestRange range, DigestTable table, Digests.Builder answer) {
    long first = range.getFirst();
    long last = range.getLast();
    Fingerprint theirs = range.getFingerprint();
    Fingerprint mine = table.fingerprint(first, last);
    if (mine.equals(theirs)) {
      same(table, first, last);
      answer.addRanges(of(range).setEqual(mine));
    } else if (theirs.getCount() == 0) {
      table.within(first, last, evictedLeft).forEach(this::lacking);
    } else if (mine.getCount() <= LISTED) {
      answer.addRanges(of(range).setAll(list(table.within(first, last, 2 * LISTED))));
    } else if (theirs.getCount() <= LISTED) {
      // Let the peer list its replicas.
      answer.addRanges(fingerprint(table, first, last));
    } else {
      split(first, last, table, answer);
    }
  }

  private void split(long first, long last, DigestTable table, Digests.Builder answer) {
    long step = Long.divideUnsigned(last - first, PARTS) + 1;
    long from = first;
    while (Long.compareUnsigned(last - from, step) >= 0) {
      answer.addRanges(fingerprint(table, from, from + step - 1));
      from += step;
    }
    answer.addRanges(fingerprint(table, from, last));
  }

  private void compareAll(DigestRange range, DigestTable table, Digests.Builder answer) {
    DigestList theirs = range.getAll();
    Set<Integer> busy = new HashSet<>(theirs.getBusyList());
    Map<Long, Integer> listed = new HashMap<>();
    DigestList.Builder differing = DigestList.newBuilder();
    List<Long> equal = new ArrayList<>();
    int count = Math.min(theirs.getHashesCount(), theirs.getDigestsCount());
    for (int i = 0; i < count; i++) {
      long hash = theirs.getHashes(i);
      listed.put(hash, i);
      DigestEntry mine = table.get(hash);
      if (mine == null) {
        differing.addHashes(hash).addDigests(0);
      } else if (mine.digest() == theirs.getDigests(i)) {
        leftOut.remove(hash);
        if (!mine.isEvicted()) {
          mine.copies().forEach(view::same);
          if (mine.copies().stream().anyMatch(copy -> !copy.live())) {
            equal.add(hash);
          }
        }
      } else {
        if (isOnItsWay(mine)) {
          differing.addBusy(differing.getHashesCount());
        }
        differing.addHashes(hash).addDigests(mine.digest());
        repair(mine, busy.contains(i));
      }
    }
    for (DigestEntry mine : table.within(
        range.getFirst(), range.getLast(), Math.max(evictedLeft, evictedLeft + count))) {
      if (!listed.containsKey(mine.hash())) {
        lacking(mine);
      }
    }
    if (differing.getHashesCount() > 0) {
      answer.addRanges(of(range).setDiffering(differing));
    }
    // A tombstone can be dropped once the peer also knows that this node has it.
    equal.forEach(hash -> answer.addRanges(DigestRange.newBuilder()
        .setFirst(hash)
        .setLast(hash)
        .setEqual(table.fingerprint(hash, hash))));
  }

  private void repairDiffering(DigestList theirs, DigestTable table) {
    Set<Integer> busy = new HashSet<>(theirs.getBusyList());
    int count = Math.min(theirs.getHashesCount(), theirs.getDigestsCount());
    for (int i = 0; i < count; i++) {
      DigestEntry mine = table.get(theirs.getHashes(i));
      if (mine != null && theirs.getDigests(i) == 0) {
        lacking(mine);
      } else if (mine != null && mine.digest() != theirs.getDigests(i)) {
        repair(mine, busy.contains(i));
      }
    }
  }

  private void same(DigestTable table, long first, long last) {
    if (Long.compareUnsigned(first, last) <= 0) {
      leftOut.subMap(first, true, last, true).clear();
    }
    view.same(table, first, last);
  }

  /**
   * Repairs a replica that the peer lacks entirely. An ordinary change in flight would not suffice.
   */
  private void lacking(DigestEntry entry) {
    leftOut.remove(entry.hash());
    if (entry.isEvicted() ? evictedLeft > 0 : !view.getsEverythingInBulk() && !isStreaming(entry)) {
      toRepair(entry).forEach(view::repairAll);
    }
  }

  private List<CopyDigest> toRepair(DigestEntry entry) {
    List<CopyDigest> sendable = entry.copies().stream().filter(view::maySend).toList();
    if (entry.isEvicted()) {
      evictedLeft--;
      evictedRepaired += sendable.size();
    }
    return sendable;
  }

  /**
   * Repairs a replica, unless changes are in transit. The grace period starts in any case. Otherwise two nodes would report a busy replica
   * to each other for ever, and never relay what a third node wrote.
   *
   * @param changing true if the peer has changes of it that are on their way here
   */
  private void repair(DigestEntry entry, boolean changing) {
    Long until = leftOut.get(entry.hash());
    if (view.isUrgent()
        && !isStreaming(entry)
        && !entry.copies().stream().allMatch(view::isKnown)) {
      toRepair(entry).forEach(view::repair);
    } else if (until == null && isExcused(entry)) {
      leftOut.put(entry.hash(), Math.max(nowMs + 1, settledMs(entry)));
    } else if ((until == null || nowMs >= until) && !changing && !isStreaming(entry)) {
      leftOut.remove(entry.hash());
      toRepair(entry).forEach(view::repair);
    }
  }

  /** An evicted replica is never excused, because its version is not known. */
  private boolean isExcused(DigestEntry entry) {
    return !entry.isEvicted()
        && (entry.copies().stream().anyMatch(view::isOnItsWay)
            || entry.copies().stream().allMatch(view::isKnown));
  }

  /** Returns true if the replica counts as having changes in flight. It does so only until they are overdue. */
  private boolean isOnItsWay(DigestEntry entry) {
    Long until = leftOut.get(entry.hash());
    return !entry.isEvicted()
        && (until == null || nowMs < until)
        && entry.copies().stream().anyMatch(view::isOnItsWay);
  }

  private boolean isStreaming(DigestEntry entry) {
    return !entry.isEvicted()
        && entry.copies().size() == 1
        && view.isStreaming(entry.copies().get(0));
  }

  private static long settledMs(DigestEntry entry) {
    return entry.copies().stream().mapToLong(copy -> copy.quietAtMs()).max().orElse(0);
  }

  private DigestList list(List<DigestEntry> entries) {
    DigestList.Builder list = DigestList.newBuilder();
    for (DigestEntry entry : entries) {
      if (isOnItsWay(entry)) {
        list.addBusy(list.getHashesCount());
      }
      evictedLeft -= entry.isEvicted() ? 1 : 0;
      list.addHashes(entry.hash()).addDigests(entry.digest());
    }
    return list.build();
  }

  private static DigestRange.Builder of(DigestRange range) {
    return DigestRange.newBuilder().setFirst(range.getFirst()).setLast(range.getLast());
  }

  private static DigestRange fingerprint(DigestTable table, long first, long last) {
    return DigestRange.newBuilder()
        .setFirst(first)
        .setLast(last)
        .setFingerprint(table.fingerprint(first, last))
        .build();
  }
}
