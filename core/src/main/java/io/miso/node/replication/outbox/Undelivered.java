package io.miso.node.replication.outbox;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Measures how long local changes wait for one peer's acknowledgement. Updates that are sent as one record count as one change, as old as the first. Pure. */
public final class Undelivered {

  /** A change that the peer acknowledged, and the time of its first local update. */
  public record Delivered(String function, long sinceMs) {}

  private final Backlog backlog;
  private final Gaps gaps;
  private List<Delivered> delivered = new ArrayList<>();

  Undelivered(Backlog backlog, Gaps gaps) {
    this.backlog = backlog;
    this.gaps = gaps;
  }

  void delivered(String function, long sinceMs) {
    if (sinceMs != Queued.State.NOT_LOCAL) {
      delivered.add(new Delivered(function, sinceMs));
    }
  }

  /** Returns and clears the changes acknowledged since the last call. */
  public List<Delivered> takeDelivered() {
    List<Delivered> taken = delivered;
    delivered = new ArrayList<>();
    return taken;
  }

  /** Returns the time of the oldest unacknowledged local update. */
  public OptionalLong oldestMs() {
    return oldestMsByFunction().values().stream().mapToLong(Long::longValue).min();
  }

  /** Returns the time of each function's oldest unacknowledged local update. */
  Map<String, Long> oldestMsByFunction() {
    Map<String, Long> oldest = gaps.oldestMsByFunction();
    for (Queued each : backlog.elements()) {
      if (each.sinceMs() != Queued.State.NOT_LOCAL) {
        oldest.merge(each.function(), each.sinceMs(), Math::min);
      }
    }
    return oldest;
  }
}
