package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A {@link CrdtTable} that a test fills in the same way as the engine. Thread-safe. */
public final class FilledTable {
  /** Reports its first state to the table that it is in. */
  private static final class Handle extends CrdtHandle {
    private Runnable created = () -> {};

    private Handle(CrdtKey key, Durability durability, Published saved) {
      super(key, durability, saved);
    }

    @Override
    public void publish(CrdtKey key, Published latest, @Nullable Crdt<?> delta) {
      boolean isFirst = published().version() == 0;
      super.publish(key, latest, delta);
      if (isFirst) {
        created.run();
      }
    }
  }

  private final CrdtTable table = new CrdtTable();
  private final Map<ObjectKey, ObjectReplicas> objects = new ConcurrentHashMap<>();

  /** Returns an absent replica for {@link #put}. */
  public static CrdtHandle replica(CrdtKey key) {
    return replica(key, Durability.NONE, Published.empty(key.type(), true));
  }

  public static CrdtHandle replica(CrdtKey key, Durability durability, Published saved) {
    return new Handle(key, durability, saved);
  }

  public CrdtTable table() {
    return table;
  }

  ObjectReplicas object(ObjectKey key) {
    return objects.computeIfAbsent(
        key, same -> table.open(key, new CrdtHandle.Detached(key, Durability.NONE)));
  }

  /** Synchronized like {@link #remove}, because an object accepts only one writer at a time: its event loop. */
  public synchronized void put(CrdtHandle replica) {
    ObjectReplicas object = object(replica.key().object());
    object.add(replica);
    if (replica.published().version() > 0) {
      table.created(object, replica);
    } else {
      ((Handle) replica).created = () -> table.created(object, replica);
    }
  }

  public synchronized void remove(CrdtHandle replica) {
    ObjectReplicas object = object(replica.key().object());
    ((Handle) replica).created = () -> {};
    if (replica.published().version() > 0) {
      table.drop(object, replica);
    } else {
      object.remove(replica);
    }
  }
}
