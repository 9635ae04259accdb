package io.miso.node.replication.audit;

import io.miso.grpc.replication.v1.DigestList;
import io.miso.grpc.replication.v1.DigestRange;
import io.miso.grpc.replication.v1.Digests;
import io.miso.grpc.replication.v1.Fingerprint;
import io.miso.node.replication.audit.DigestTable.Entry;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Finds the replicas that differ between two nodes, by range-based set reconciliation (Meyer, "Range-Based Set Reconciliation", SRDS 2023). An equal range of key
 * hashes costs one fingerprint; other ranges are split until they are short enough to list. Each frame is answered from the table alone, so frames may be lost,
 * duplicated or delayed. Pure.
 *
 * <p>A digest also covers metadata, which differs if a name is reused after only one node has dropped its tombstone. The nodes therefore compare the contents of
 * replicas whose digests differ. That takes a further frame, because a repair would change the content.
 *
 * <p>If very many ranges differ, only part of a frame is processed, and the next such frame starts at another offset.
 */
public final class Reconciliation {
  /** Knows what is on its way to the peer, and receives the differences. */
  public interface View {
    /** Returns true if the peer may not have the replica's last change yet, so that a difference is normal. */
    boolean isChanging(Entry replica);

    /** Returns true if the peer may lack a replica because it has expired there. */
    boolean mayHaveExpired(Entry replica);

    /** Returns the time in milliseconds since the epoch. */
    long timeMs();

    /** Reports that the peer lacks some or all of a replica. */
    void repair(Entry replica, Difference difference);

    /** Reports a replica that differs. Only one of the two nodes reports each. */
    default void found(Entry replica, Difference difference) {}
  }

  /** How the peer's replica differs from this node's. */
  public enum Difference {
    /** A change or an expiry explains it. */
    IN_FLIGHT,
    /** Readers see the same on both nodes. */
    METADATA,
    CONTENT,
    /** The peer has no replica with content. */
    MISSING
  }

  /** A list of this length costs about as much as the next level of fingerprints. */
  private static final int LISTED = 48;

  private static final int PARTS = 16;

  /** The limit per frame. Further ranges wait for the next round. */
  private static final int MAX_RANGES = 4096;

  /** The replicas that one frame may list or repair. */
  private static final int MAX_ENTRIES = 8192;

  /** The fractional parts of its multiples are spread evenly, even if only every nth is used. */
  private static final double GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

  private static final long LAST = -1;

  private final View view;

  /** No further range is begun with so few entries left. */
  private final int reserve;

  /** The number of frames that were only partly processed. */
  private long partial;

  private int entriesLeft;

  private int skipped;
  private boolean isCut;

  public Reconciliation(View view) {
    this(view, 0);
  }

  private Reconciliation(View view, int reserve) {
    this.view = view;
    this.reserve = reserve;
  }

  /** Returns an instance for one frame, whose caller must know what was left out. */
  static Reconciliation ofOneFrame(View view) {
    return new Reconciliation(view, MAX_ENTRIES / 2);
  }

  /** Returns the number of ranges at the end of that frame that were not processed. */
  int skipped() {
    return skipped;
  }

  /** Returns true if the peer lacked so many replicas of a range that some were not examined. */
  boolean isCut() {
    return isCut;
  }

  /** Returns the first frame of a round. */
  static Digests start(DigestTable table) {
    return Digests.newBuilder().addRanges(fingerprint(table, 0, LAST)).build();
  }

  /** Processes a frame from the peer, and returns the response if there is one. */
  public Optional<Digests> take(Digests frame, DigestTable table) {
    Digests.Builder answer = Digests.newBuilder();
    entriesLeft = MAX_ENTRIES;
    var unused = table.takeDiskCost();
    long diskCost = 0;
    int count = frame.getRangesCount();
    int from = (int) (partial * GOLDEN_RATIO % 1 * count);
    for (int i = 0; i < count; i++) {
      diskCost += table.takeDiskCost();
      if (Math.max(i, answer.getRangesCount()) >= MAX_RANGES
          || entriesLeft <= reserve
          || diskCost >= DigestTable.MAX_DISK_COST) {
        partial++;
        skipped = count - i;
        break;
      }
      DigestRange range = frame.getRanges((from + i) % count);
      switch (range.getContentCase()) {
        case FINGERPRINT -> compare(range, table, answer);
        case ALL -> compareAll(range, table, answer);
        case CONTENTS -> compareContents(range, table, answer);
        case DIFFERING -> repairDiffering(range.getDiffering(), table);
        case EQUAL, CONTENT_NOT_SET -> {
          // Nothing differs, or the range is from a later version.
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
      answer.addRanges(of(range).setEqual(mine));
    } else if (theirs.getCount() == 0) {
      isCut |= mine.getCount() > entriesLeft;
      table.within(first, last, entriesLeft).forEach(this::lacking);
    } else if (mine.getCount() <= LISTED) {
      answer.addRanges(of(range).setAll(list(table.within(first, last, 2 * LISTED))));
    } else if (theirs.getCount() <= LISTED) {
      // Let the peer list its replicas.
      answer.addRanges(fingerprint(table, first, last));
    } else {
      split(first, last, table, answer);
    }
  }

  private static void split(long first, long last, DigestTable table, Digests.Builder answer) {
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
    int count = countOf(theirs);
    int limit = entriesLeft + count;
    List<Entry> inRange = table.within(range.getFirst(), range.getLast(), limit);
    isCut |= inRange.size() >= limit;
    Map<Long, Entry> unlisted = new LinkedHashMap<>();
    inRange.forEach(entry -> unlisted.put(entry.hash(), entry));
    Set<Integer> busy = new HashSet<>(theirs.getBusyList());
    DigestList.Builder differing = DigestList.newBuilder();
    DigestList.Builder contents = DigestList.newBuilder().setTimeMs(view.timeMs());
    for (int i = 0; i < count; i++) {
      long hash = theirs.getHashes(i);
      Entry mine = unlisted.remove(hash);
      mine = mine == null && inRange.size() >= limit ? table.get(hash) : mine;
      if (mine == null) {
        differing.addHashes(hash).addDigests(0);
      } else if (mine.digest() != theirs.getDigests(i)) {
        if (busy.contains(i) || view.isChanging(mine)) {
          report(mine, Difference.IN_FLIGHT);
        } else if (theirs.getAcceptsContents()) {
          addContent(contents, mine, table);
        } else {
          addTo(differing, mine);
          report(mine, Difference.CONTENT);
        }
      }
    }
    unlisted.values().forEach(this::lacking);
    if (differing.getHashesCount() > 0) {
      answer.addRanges(of(range).setDiffering(differing));
    }
    if (contents.getHashesCount() > 0) {
      answer.addRanges(of(range).setContents(contents));
    }
  }

  private void addContent(DigestList.Builder contents, Entry mine, DigestTable table) {
    OptionalLong content = table.contentOf(mine, contents.getTimeMs());
    if (content.isEmpty()) {
      report(mine, Difference.IN_FLIGHT);
    } else {
      // It counts twice, like an entry that is listed and repaired.
      entriesLeft--;
      addTo(contents, mine);
      contents.addContents(content.getAsLong());
    }
  }

  private void compareContents(DigestRange range, DigestTable table, Digests.Builder answer) {
    DigestList theirs = range.getContents();
    DigestList.Builder differing = DigestList.newBuilder();
    int count = Math.min(countOf(theirs), theirs.getContentsCount());
    for (int i = 0; i < count; i++) {
      Entry mine = table.get(theirs.getHashes(i));
      if (mine == null || mine.digest() == theirs.getDigests(i)) {
        continue;
      }
      OptionalLong content =
          view.isChanging(mine) ? OptionalLong.empty() : table.contentOf(mine, theirs.getTimeMs());
      if (content.isEmpty()) {
        report(mine, Difference.IN_FLIGHT);
        continue;
      }
      boolean isSame = content.getAsLong() == theirs.getContents(i);
      if (isSame) {
        differing.addSameContent(differing.getHashesCount());
      }
      addTo(differing, mine);
      report(mine, isSame ? Difference.METADATA : Difference.CONTENT);
    }
    if (differing.getHashesCount() > 0) {
      answer.addRanges(of(range).setDiffering(differing));
    }
  }

  private void repairDiffering(DigestList theirs, DigestTable table) {
    Set<Integer> busy = new HashSet<>(theirs.getBusyList());
    Set<Integer> sameContent = new HashSet<>(theirs.getSameContentList());
    for (int i = 0; i < countOf(theirs); i++) {
      Entry mine = table.get(theirs.getHashes(i));
      if (mine != null && theirs.getDigests(i) == 0) {
        lacking(mine);
      } else if (mine != null
          && mine.digest() != theirs.getDigests(i)
          && !busy.contains(i)
          && !view.isChanging(mine)) {
        repair(mine, sameContent.contains(i) ? Difference.METADATA : Difference.CONTENT);
      }
    }
  }

  private static int countOf(DigestList list) {
    return Math.min(MAX_ENTRIES, Math.min(list.getHashesCount(), list.getDigestsCount()));
  }

  private void lacking(Entry entry) {
    report(
        entry,
        view.isChanging(entry) || view.mayHaveExpired(entry)
            ? Difference.IN_FLIGHT
            : Difference.MISSING);
  }

  private void report(Entry entry, Difference difference) {
    view.found(entry, difference);
    if (difference != Difference.IN_FLIGHT) {
      repair(entry, difference);
    }
  }

  private void repair(Entry entry, Difference difference) {
    entriesLeft--;
    view.repair(entry, difference);
  }

  private DigestList list(List<Entry> entries) {
    DigestList.Builder list = DigestList.newBuilder().setAcceptsContents(true);
    for (Entry entry : entries) {
      if (view.isChanging(entry)) {
        list.addBusy(list.getHashesCount());
      }
      addTo(list, entry);
    }
    return list.build();
  }

  private void addTo(DigestList.Builder list, Entry entry) {
    entriesLeft--;
    list.addHashes(entry.hash()).addDigests(entry.digest());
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
