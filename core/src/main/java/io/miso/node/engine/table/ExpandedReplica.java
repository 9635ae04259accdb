package io.miso.node.engine.table;

import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.watch.Marks;
import io.miso.node.operation.CrdtKey;
import java.lang.invoke.ConstantBootstraps;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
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
    volatile Damage damage = Damage.NONE;

    boolean areUnused() {
      Marks watches = marks;
      return sessions == null
          && (watches == null || watches.isEmpty())
          && !hadNamesakes
          && !withheld
          && damage == Damage.NONE;
    }
  }

  /** Shared by the replicas without extras, and never changed. */
  static final Extras NO_EXTRAS = new Extras();

  private static final VarHandle PUBLISHED = field("published", Published.class);
  private static final VarHandle DURABLE = field("durable", Published.class);
  private static final VarHandle EXTRAS = field("extras", Extras.class);

  final CrdtKey key;
  volatile Published published;

  /** The same instance as {@link #published}, unless a change is {@link #queued}. */
  volatile Published durable;

  /** The replica's part of its latest commit, until that is on disk. Readers hold the monitor too. */
  @Nullable
  QueuedChange queued;

  volatile Extras extras;

  /** See {@link CrdtHandle#attachment}. */
  @Nullable
  Object attachment;

  /** Plain stores suffice, because the handle publishes this object by a volatile one. */
  @SuppressWarnings("NullAway.Init") // it does not see stores through a VarHandle
  ExpandedReplica(CrdtKey key, Published saved) {
    this.key = key;
    PUBLISHED.set(this, saved);
    DURABLE.set(this, saved);
    EXTRAS.set(this, NO_EXTRAS);
  }

  private static VarHandle field(String name, Class<?> type) {
    return ConstantBootstraps.fieldVarHandle(
        MethodHandles.lookup(), name, VarHandle.class, ExpandedReplica.class, type);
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
