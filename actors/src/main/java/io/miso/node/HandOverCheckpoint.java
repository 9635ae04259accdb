package io.miso.node;

import io.miso.node.actor.Lives;
import io.miso.node.storage.Storage;
import java.util.OptionalLong;

/** Shortens the journal while the node still serves, because clients wait while its successor replays it. Thread-safe. */
final class HandOverCheckpoint {
  private static final long TIMEOUT_MS = 60_000;

  private final Lives lives;
  private OptionalLong deadlineMs = OptionalLong.empty();

  HandOverCheckpoint(Lives lives) {
    this.lives = lives;
  }

  /** Starts the work at the first call. Returns true once it is done, or has taken too long. */
  synchronized boolean advance() {
    Storage storage = lives.node().storage().orElseThrow();
    long nowMs = lives.clock().steadyMillis();
    if (deadlineMs.isEmpty()) {
      deadlineMs = OptionalLong.of(nowMs + TIMEOUT_MS);
      storage.shortenJournal();
    }
    return nowMs >= deadlineMs.getAsLong() || !storage.isShorteningJournal();
  }

  /** Makes the next {@link #advance} start again, because the journal grows until the handover is due. */
  synchronized void reset() {
    deadlineMs = OptionalLong.empty();
  }
}
