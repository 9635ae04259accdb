package io.miso.node.engine.table;

import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.watch.Marks;
import io.miso.node.operation.CrdtKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The fields of a replica that is not a {@link ReplicaRecord}, because it is changing, large, or in special use. See {@link CrdtHandle} for who changes them. */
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

  /** Null if the node has no storage. */
  final @Nullable Unsaved unsaved;

  volatile Published published;

  /** Null if the node has no storage. */
  volatile @Nullable Published durable;

  volatile long number;
  volatile Extras extras = NO_EXTRAS;

  /** See {@link CrdtHandle#pinCheckpointState}. */
  volatile boolean isPinned;

  /** See {@link CrdtHandle#attachment}. */
  @Nullable
  Object attachment;

  ExpandedReplica(CrdtKey key, @Nullable Unsaved unsaved, Published saved) {
    this.key = key;
    this.unsaved = unsaved;
    this.published = saved;
    this.durable = unsaved == null ? null : saved;
  }

  Published durable() {
    Published saved = durable;
    return saved == null ? published : saved;
  }

  /** Returns true if a commit or a checkpoint has yet to update this replica. */
  boolean isWithStorage() {
    return isPinned || (unsaved != null && !unsaved.isSettled());
  }

  /** Returns true if a record can hold everything, once storage is done. */
  boolean fitsRecord() {
    return published.version() > 0
        && published.isSmall()
        && extras.areUnused()
        && key.name().length() <= ReplicaRecord.MAX_NAME_LENGTH;
  }
}
