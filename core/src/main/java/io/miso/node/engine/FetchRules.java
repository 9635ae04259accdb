package io.miso.node.engine;

import io.miso.crdt.CountingRegister;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.RestoreMode;
import io.miso.node.primary.Route;

/** Decides which peers a request needs for its initial fetch (docs/adr/0035-initial-fetch.md). */
final class FetchRules {
  /** The knowledge of a key that a step of a Redis command needs. */
  enum Need {
    /** Whether the key exists. */
    EXISTENCE,
    VALUE,
    /** All writes to the key, because the step may remove them. */
    WRITES
  }

  private FetchRules() {}

  /** Returns the mode of the Redis port, which follows the node's mode only if that asks fewer peers. */
  static RestoreMode ofDatabases(RestoreMode ofNode) {
    return ofNode == RestoreMode.NEVER ? ofNode : RestoreMode.READS;
  }

  /**
   * Returns the mode of one fetch. {@link RestoreMode#READS} means that the request is a blind write: it asks no peer, and leaves the
   * fetch to the next request that reads.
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

  /** Returns true if this node's own writes meet a need. The fetch is then left to a later step. */
  static boolean isMetLocally(
      Need need, String name, CrdtHandle replica, UncommittedChanges changes) {
    if (need == Need.WRITES
        || !replica.namesakes().isEmpty()
        || Backlog.isSlowToUse(replica.published())) {
      return false;
    }
    return need == Need.EXISTENCE ? changes.hasContent(name) : isAssigned(replica, changes);
  }

  /** Returns true if a Redis string has an assigned value, which overrides what peers had before. */
  private static boolean isAssigned(CrdtHandle replica, UncommittedChanges changes) {
    return replica.type() == CrdtType.COUNTING_REGISTER
        && ((CountingRegister) changes.visible(replica)).isAssigned();
  }
}
