package io.miso.node.copy;

import io.miso.crdt.Crdt;
import io.miso.crdt.Expiries;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import java.time.Duration;

/** When copies are over, and how long what is over is kept (docs/adr/0032-expiry.md). */
public final class Ends {
  /**
   * So long after its end a copy is kept where not all who hold the function are known to have it: somebody whom nobody reaches may have set a later end, and then what was
   * written here is there again as well.
   */
  public static final Duration KEPT = Duration.ofHours(1);

  /** A node of an earlier release would keep for ever, and bring back, what is over elsewhere. */
  static final Refused UNKNOWN_TO_PEERS = new Refused(
      Reason.UNAVAILABLE,
      "",
      "cannot set an expiry time: a node of this cluster runs an older release without expiry; nothing was applied. Upgrade that node.");

  /** The same, where it would keep them for fields of maps. */
  static final Refused FIELDS_UNKNOWN_TO_PEERS = new Refused(
      Reason.UNAVAILABLE,
      "",
      "cannot set an expiry time on a map field: a node of this cluster runs an older release without field expiry; nothing was applied. Upgrade that node.");

  private Ends() {}

  /** When there is less to see of a state, or to keep, than at a time. */
  public static long nextMs(Crdt<?> state, long timeMs) {
    long clearedMs = state.fieldsClearAtMs();
    return Math.min(
        state.nextMs(timeMs),
        clearedMs < Expiries.NEVER - KEPT.toMillis()
            ? clearedMs + KEPT.toMillis()
            : Expiries.NEVER);
  }
}
