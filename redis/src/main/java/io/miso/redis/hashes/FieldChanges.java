package io.miso.redis.hashes;

import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.keyspace.Database;

/** Gives fields of a command's hash one expiry time, and then raises one event for all of them. */
final class FieldChanges {

  private final Call call;
  private final HashValue hash;
  private final long timeMs;
  private boolean hasChanged;

  /** @param timeMs {@link Database#NEVER} removes the TTLs */
  FieldChanges(Call call, HashValue hash, long timeMs) {
    this.call = call;
    this.hash = hash;
    this.timeMs = timeMs;
  }

  /** Returns true if the time has passed, so that {@link #apply} removes the field. */
  boolean removes() {
    return timeMs <= call.db().nowMs();
  }

  /** Changes a field that exists. Returns false if there is no TTL to remove. */
  boolean apply(byte[] field) {
    if (removes()) {
      hash.remove(field);
    } else if (timeMs != Database.NEVER || hash.expiryMs(field) != Database.NEVER) {
      hash.expireAt(field, timeMs);
    } else {
      return false;
    }
    hasChanged = true;
    return true;
  }

  void raiseEvent() {
    if (hasChanged && removes()) {
      call.notifyRemoval(EventClass.HASH, "hexpired", call.key(1));
    } else if (hasChanged) {
      call.notify(EventClass.HASH, timeMs == Database.NEVER ? "hpersist" : "hexpire", call.key(1));
    }
  }
}
