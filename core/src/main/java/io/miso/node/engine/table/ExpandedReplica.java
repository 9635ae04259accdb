package io.miso.node.engine.table;

import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.watch.Marks;
import io.miso.node.operation.CrdtKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The fields that a replica needs beside one record, because it is changing, large, or in special use. Changes hold the monitor of its {@link CrdtHandle}. */
final class ExpandedReplica {

  /** The fields that few replicas need. A record has no room for them. */
  static final class Extras {
    /** The replicas of all types under the name, by type number; empty if there is only one. */
    volatile List<CrdtHandle> namesakes = List.of();

    volatile @Nullable SessionRecords sessions;
    volatile @Nullable Marks marks;
    volatile boolean hadNamesakes;
    volatile boolean withheld;

    boolean areUnused() {
      Marks watches = marks;
      return sessions == null
          && (watches == null || watches.isEmpty())
          && !hadNamesakes
          && !withheld;
    }
  }

  /** Shared by the replicas without extras, and never changed. */
  static final Extras NO_EXTRAS = new Extras();

  final CrdtKey key;
  volatile Published published;

  /** The same instance as {@link #published}, unless a change is {@link #queued}. */
  volatile Published durable;

  /** The replica's part of its latest commit, until that is on disk. Readers hold the monitor too. */
  @Nullable
  QueuedChange queued;

  volatile Extras extras = NO_EXTRAS;

  /** See {@link CrdtHandle#attachment}. */
  @Nullable
  Object attachment;

  ExpandedReplica(CrdtKey key, Published saved) {
    this.key = key;
    this.published = saved;
    this.durable = saved;
  }

  /** Replaces the latest version by one that needs no commit of its own. */
  void replace(Published latest) {
    published = latest;
    if (queued == null) {
      durable = latest;
    }
  }

  /** Returns true if only the key and the latest version are in use. */
  boolean isSettled() {
    return queued == null && attachment == null && extras.areUnused();
  }
}
