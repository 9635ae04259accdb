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

  /** How often the backoff has doubled. */
  int doublings;

  /** True if the receiver may have processed a request that has no receipt. */
  boolean hasUnrecordedRequest;

  @Nullable
  Failures failures;

  @Nullable
  Probe probe;

  BatchSize.@Nullable Split split;

  /** Empty unless the last attempt has failed. */
  String error = "";

  long pending = 1;
  long dueMs;

  /** No wait ends before this time. */
  long nextReadMs = Long.MIN_VALUE;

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

  Failures failedAt(Event event, long nowMs) {
    if (failures == null) {
      failures = new Failures(nowMs);
    }
    failures.eventId = event.id();
    return failures;
  }

  /** Lets the failing event become a dead letter, if there is one. */
  void skip() {
    if (failures != null) {
      failures.isSkipped = true;
    }
  }

  boolean isSkipped() {
    return failures != null && failures.isSkipped;
  }

  /** Uses up the operator's request to skip, and returns true if it was for this event. */
  boolean takeSkip(Event event) {
    if (failures == null || !failures.isSkipped) {
      return false;
    }
    failures.isSkipped = false;
    return event instanceof Event.Changed || failures.eventId.equals(event.id());
  }

  /** Forgets the failures, because the key has a new receipt. */
  void recorded(int delivered) {
    error = "";
    doublings = 0;
    failures = null;
    hasUnrecordedRequest = false;
    if (delivered > 0) {
      probe = null;
    }
    if (probe == null && (split == null || split.hasEnded())) {
      split = null;
      maxEvents = Integer.MAX_VALUE;
    }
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
