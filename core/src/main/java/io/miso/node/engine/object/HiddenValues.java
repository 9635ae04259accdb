package io.miso.node.engine.object;

import io.miso.crdt.Crdt;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.types.DataTypes;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the values that a type conflict hides when the name's owner expires (docs/adr/0032-expiry.md).
 *
 * <p>Invariant: an expired replica retains its writes beside an older value of a later type only if it has hidden that value. A node that was
 * stopped at the deadline can therefore decide from its stored states.
 */
public final class HiddenValues {
  private static final Logger LOG = LoggerFactory.getLogger(HiddenValues.class);

  private HiddenValues() {}

  /** Returns true if the name has content of a type that precedes the replica's. */
  public static boolean isHidden(Replica replica) {
    return !replica.ownsName()
        && replica.namesakes().stream()
            .takeWhile(each -> !each.equals(replica))
            .anyMatch(CrdtHandle::hasContent);
  }

  /** Publishes the expiry of a name's owner before the timer does, so that the caller finds no value that it hid. */
  public static void expireOwnerIfDue(CrdtHandle any) {
    List<CrdtHandle> all = any.namesakes();
    for (int i = 0; i < all.size(); i++) {
      Replica each = (Replica) all.get(i);
      if (each.hasContent() && each.published().nextMs() <= nowMs(each)) {
        each.updater().expire();
      }
    }
  }

  /** Call this before a replica publishes the loss of its content, so that no other thread sees a hidden value in between. */
  static void beforeEmptied(Replica replica, Published next) {
    if (replica.namesakes().isEmpty() || !replica.ownsName() || replica.object().isFrozen()) {
      return;
    }
    Published before = replica.published();
    long nowMs = nowMs(replica);
    if (before.shown().endMs() <= nowMs) {
      delete(replica, before.shown().endMs());
    } else if (!Collections.disjoint(before.shown().writers(), next.state().writers())) {
      // The writes were not removed, so the change has brought a deadline that has passed.
      boolean isLocal = next.joinedVersion() == before.joinedVersion();
      delete(replica, isLocal ? nowMs : Math.min(nowMs, next.state().endMs()));
    }
  }

  /** Handles a deadline that passed while the node was stopped. */
  static void afterStartup(List<CrdtHandle> ofName) {
    for (CrdtHandle each : ofName) {
      if (each.hasContent()) {
        return;
      }
      Crdt<?> state = each.published().state();
      if (isSuperseded((Replica) each, state)) {
        delete((Replica) each, state.endMs());
      }
    }
  }

  /** Purges the expired replicas that a peer's value has superseded. It arrived after their deadline, so they never hid it. */
  static void afterJoin(Replica joined) {
    List<CrdtHandle> all = joined.namesakes();
    for (int i = 0; i < all.size(); i++) {
      Replica each = (Replica) all.get(i);
      if (!each.hasContent() && each.published().expires()) {
        each.updater().expire();
      }
    }
  }

  /** Returns true if a state of a replica without content has expired writes, and the name has a value that they would have hidden. */
  static boolean isSuperseded(Replica replica, Crdt<?> state) {
    return !replica.namesakes().isEmpty()
        && !replica.hasContent()
        && state.isLive()
        && state.endMs() <= nowMs(replica)
        && !hiddenUntil(replica, state.endMs()).isEmpty();
  }

  private static void delete(Replica owner, long deadlineMs) {
    for (CrdtHandle each : hiddenUntil(owner, deadlineMs)) {
      Outcome outcome = ((Replica) each).updater().apply(new Update.Delete(), null);
      if (outcome instanceof Outcome.Refused refused) {
        LOG.warn(
            "cannot delete {}, which an expired value of another type hid: {}. It is visible until a peer deletes it.",
            each.key(),
            refused.message());
      }
    }
  }

  /** A value with a write after the deadline is a new use of the name, and is left out. */
  private static List<CrdtHandle> hiddenUntil(Replica owner, long deadlineMs) {
    return owner.namesakes().stream()
        .filter(each -> each.type().number() > owner.type().number())
        .filter(each -> each.hasContent() && DataTypes.of(each.type()).canExpire())
        .filter(each -> isWrittenBefore(each.published().shown(), deadlineMs))
        .toList();
  }

  private static boolean isWrittenBefore(Crdt<?> state, long timeMs) {
    return state.writers().stream().allMatch(writer -> state.writeTimes().get(writer) < timeMs);
  }

  private static long nowMs(Replica replica) {
    return replica.object().shard().clock.millis();
  }
}
