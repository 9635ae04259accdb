package io.miso.redis.context;

import io.miso.node.engine.DatabaseListener;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.command.EventClass;
import io.miso.redis.keyspace.Key;

/** Receives the keyspace events of committed commands, including new keys and key misses, on the databases' event loop. */
public interface KeyspaceListener {

  /** Returns true if events of a class should be collected. Commands call this for every event, so it must be fast. */
  boolean wants(ObjectKey database, EventClass type);

  void event(ObjectKey database, EventClass type, String event, Key key);

  /**
   * See {@link DatabaseListener#changed}.
   *
   * @param isAdmitted false if clients must not learn of the change now
   */
  void changed(
      CrdtKey crdt,
      Published before,
      Published after,
      DatabaseListener.Cause cause,
      boolean isAdmitted);
}
