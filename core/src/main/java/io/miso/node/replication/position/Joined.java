package io.miso.node.replication.position;

import io.miso.node.engine.table.LocalChange;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Changes of one function that this node has joined from another node, and that a third node gets from there if nothing fails. Immutable, and shared by the
 * third nodes.
 *
 * @param source a node with this position in the origin's log has the changes; null if the origin did not say
 * @param after all the changes have higher numbers
 * @param keys the changed replicas by object; null if they are not known, so that only a scan can forward the changes
 * @param tombstones those of them that are now tombstones
 */
public record Joined(
    String function,
    NodeId origin,
    @Nullable Position source,
    long after,
    @Nullable Map<ObjectKey, List<CrdtKey>> keys,
    List<CrdtKey> tombstones) {

  public static Joined of(
      String function,
      NodeId origin,
      @Nullable Position source,
      long after,
      List<LocalChange> changes) {
    Map<ObjectKey, List<CrdtKey>> keys = new LinkedHashMap<>();
    List<CrdtKey> tombstones = new ArrayList<>(0);
    for (LocalChange change : changes) {
      CrdtKey key = change.replica().key();
      keys.computeIfAbsent(key.object(), object -> new ArrayList<>(1)).add(key);
      if (change.after().isTombstone()) {
        tombstones.add(key);
      }
    }
    return new Joined(function, origin, source, after, keys, tombstones);
  }

  /** Returns changes that only a scan can forward, and that no position vouches for. */
  public static Joined unknown(String function, NodeId origin, long after) {
    return new Joined(function, origin, null, after, null, List.of());
  }

  int size() {
    return keys == null ? 0 : keys.values().stream().mapToInt(List::size).sum();
  }

  /** Returns these and later changes of the same origin as one, without their keys. */
  Joined and(Joined later) {
    Position both = source != null
            && later.source != null
            && source.isIn(later.source.epoch(), later.source.nonce())
        ? source.max(later.source)
        : null;
    return new Joined(function, origin, both, Math.min(after, later.after), null, List.of());
  }
}
