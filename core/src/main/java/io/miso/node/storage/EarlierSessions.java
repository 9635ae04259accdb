package io.miso.node.storage;

import io.miso.grpc.storage.v1.EarlierStart;
import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.node.session.SessionsOnDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** The earlier starts whose sessions can be resumed. Commit numbers distinguish their sessions from those of another copy of the disk. */
final class EarlierSessions implements SessionsOnDisk {

  /** Bounds the record if a node is restarted in a loop. */
  private static final int MAX_STARTS = 100;

  private final LongSupplier commit;
  private final Runnable changed;
  private volatile List<EarlierStart> starts;
  private long over;

  /**
   * Adds the previous start to the earlier ones.
   *
   * @param before the stored node record
   * @param version the last commit on disk; 0 if no session can be resumed
   * @param commit see {@link #commit}
   * @param changed runs when the node record has to be written
   */
  EarlierSessions(NodeRecord before, long version, LongSupplier commit, Runnable changed) {
    this.commit = commit;
    this.changed = changed;
    List<EarlierStart> all = new ArrayList<>();
    if (version > 0 && before.getIncarnation() > 0) {
      all.addAll(before.getStartsList());
      all.add(EarlierStart.newBuilder()
          .setIncarnation(before.getIncarnation())
          .setAfter(before.getSessionsOver())
          .setLast(version)
          .build());
    }
    starts = List.copyOf(all.subList(Math.max(0, all.size() - MAX_STARTS), all.size()));
  }

  @Override
  public LongSupplier commit() {
    return commit;
  }

  @Override
  public boolean goOn(long incarnation, long commit) {
    return starts.stream()
        .anyMatch(start -> start.getIncarnation() == incarnation
            && start.getAfter() < commit
            && commit <= start.getLast());
  }

  @Override
  public void areOver(long commit) {
    synchronized (this) {
      over = Math.max(over, commit);
    }
    changed.run();
  }

  @Override
  public boolean endEarlier() {
    boolean any = !starts.isEmpty();
    starts = List.of();
    if (any) {
      changed.run();
    }
    return any;
  }

  synchronized void into(NodeRecord.Builder node) {
    node.addAllStarts(starts).setSessionsOver(over);
  }
}
