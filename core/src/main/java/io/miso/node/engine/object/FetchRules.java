package io.miso.node.engine.object;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.RestoreMode;
import io.miso.node.primary.Route;

/** Decides which peers a request needs for its initial fetch (docs/adr/0035-initial-fetch.md). */
public final class FetchRules {

  private FetchRules() {}

  /** Returns the mode of the Redis port, which follows the node's mode only if that asks fewer peers. */
  public static RestoreMode ofDatabases(RestoreMode ofNode) {
    return ofNode == RestoreMode.NEVER ? ofNode : RestoreMode.READS;
  }

  /**
   * Returns the mode of one fetch. {@link RestoreMode#READS} means that the request is a blind write: it asks no peer, and leaves the
   * fetch to {@link BackgroundFetches} or the next request that reads.
   */
  static RestoreMode mode(ObjectCore object, String name, Request request, boolean isDamaged) {
    RestoreMode chosen = request.restoreMode();
    RestoreMode mode = chosen == null ? object.scope().settings().restore().mode() : chosen;
    if (mode == RestoreMode.ALWAYS
        || isDamaged
        || object.scope().durability().isIncomplete()
        || (request instanceof Request.OnCrdt one
            && one.key().type() == CrdtType.BOUNDED_COUNTER)) {
      return RestoreMode.ALWAYS;
    }
    boolean isPrimary =
        object.scope().primaries().get().route(object.key().function()).kind()
            == Route.Kind.SERVING;
    if (isPrimary || isReplicated(object, name)) {
      return RestoreMode.NEVER;
    }
    return mode == RestoreMode.READS && !request.isBlind() ? RestoreMode.NEAR : mode;
  }

  /** Returns true if the name has content from a peer or from disk. Replication keeps that current on a node that has caught up. */
  private static boolean isReplicated(ObjectCore object, String name) {
    for (CrdtHandle replica : object.ofName(name)) {
      if (replica.hasContent() && replica.published().joinedVersion() > 0) {
        return true;
      }
    }
    return false;
  }
}
