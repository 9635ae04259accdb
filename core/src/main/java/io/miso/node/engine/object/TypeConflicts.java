package io.miso.node.engine.object;

import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.ObjectKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The names in databases that have content of several types. Such names are never evicted, so a name is known here from its first use on. */
public final class TypeConflicts {
  private final Map<ObjectKey, Set<String>> names = new HashMap<>();

  /** Examines a replica's name again, after the replica has changed or was loaded. */
  void update(Replica replica) {
    if (!replica.namesakes().isEmpty()) {
      record(
          replica, replica.namesakes().stream().filter(CrdtHandle::hasContent).count() > 1);
    }
  }

  /** Forgets the name of a replica that is being dropped. */
  void dropped(Replica replica) {
    if (!replica.namesakes().isEmpty()) {
      long live = replica.namesakes().stream().filter(CrdtHandle::hasContent).count();
      record(replica, live - (replica.hasContent() ? 1 : 0) > 1);
    }
  }

  public int count(ObjectKey database) {
    return names.getOrDefault(database, Set.of()).size();
  }

  private void record(Replica replica, boolean isConflict) {
    ObjectKey object = replica.key().object();
    if (!object.isDatabase()) {
      return;
    }
    Set<String> conflicts = names.computeIfAbsent(object, any -> new HashSet<>());
    if (isConflict) {
      conflicts.add(replica.key().name());
    } else {
      conflicts.remove(replica.key().name());
    }
    if (conflicts.isEmpty()) {
      names.remove(object);
    }
  }
}
