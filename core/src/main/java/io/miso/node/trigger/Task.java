package io.miso.node.trigger;

import io.miso.crdt.CausalContext;
import io.miso.crdt.Dot;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A key that the delivering node is working on. It is ready, waiting, or in an {@link Attempt}, so a key never has two requests in flight. */
final class Task {
  /** The dots that a log had at some point. */
  private record Milestone(Since point, CausalContext dots) {}

  final Key key;

  /** Orders the tasks that are due at the same time. */
  final long sequence;

  boolean isLog;
  Since since;

  /** The changes that the last read may not have seen. */
  Since later = Since.NEVER;

  /** The maximum size of a request with this key. Failures halve it, which isolates a bad event. */
  int maxEvents = Integer.MAX_VALUE;

  /** The failures that determine the backoff. */
  int failures;

  /** How often the receiver has rejected the next event alone. */
  int rejections;

  /** Empty unless the last attempt has failed. */
  String error = "";

  long pending = 1;
  long dueMs;

  /** The deliverer's number of successful requests at the last failure. */
  long successesAtFailure = Long.MAX_VALUE;

  /** Since when each gap in the log has been open. */
  private Map<Dot, Long> gaps = Map.of();

  private @Nullable Milestone milestone;

  Task(ChangedKeys.Change change, long sequence) {
    this.key = change.key();
    this.isLog = change.isLog();
    this.since = change.since();
    this.sequence = sequence;
  }

  boolean isFailing() {
    return !error.isEmpty();
  }

  /** Returns since when the oldest gap has been open. */
  OptionalLong oldestGapMs() {
    return gaps.values().stream().mapToLong(Long::longValue).min();
  }

  Set<Dot> gapsOpenSince(long timeMs) {
    return gaps.entrySet().stream()
        .filter(gap -> gap.getValue() <= timeMs)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  void setGaps(Set<Dot> open, long nowMs) {
    gaps = open.isEmpty()
        ? Map.of()
        : open.stream().collect(Collectors.toMap(gap -> gap, gap -> gaps.getOrDefault(gap, nowMs)));
  }

  /** Advances {@link #since} for a log that always has undelivered entries, once those of an earlier read are delivered. */
  void passed(CausalContext unread, Since readAt, CausalContext read) {
    if (milestone != null && unread.intersect(milestone.dots()).isEmpty()) {
      if (!unread.isEmpty() && milestone.point().number() >= since.number()) {
        since = milestone.point();
      }
      milestone = null;
    }
    if (milestone == null) {
      milestone = new Milestone(readAt, read);
    }
  }
}
