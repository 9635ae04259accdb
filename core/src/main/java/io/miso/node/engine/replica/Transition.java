package io.miso.node.engine.replica;

/** The reason for which one {@link Published} follows another. */
public enum Transition {
  JOINED,
  WRITTEN,
  EXPIRED,
  PARTLY_EXPIRED,
  /** An expired value is visible again, because the clock was set back. */
  REAPPEARED,
  /** The content is the same, as after the purge of a tombstone. */
  NONE;

  public static Transition between(Published before, Published after, long nowMs) {
    if (after.joinedVersion() != before.joinedVersion()) {
      return JOINED;
    }
    if (!before.isLive() && !after.isLive()) {
      return NONE;
    }
    boolean isNewVersion = after.version() != before.version();
    boolean wasDue = before.nextMs() <= nowMs;
    if (!after.isLive() && (wasDue || !isNewVersion)) {
      return EXPIRED;
    }
    if (isNewVersion) {
      return WRITTEN;
    }
    if (wasDue && after.nextMs() > nowMs) {
      return PARTLY_EXPIRED;
    }
    return before.isLive() ? NONE : REAPPEARED;
  }
}
