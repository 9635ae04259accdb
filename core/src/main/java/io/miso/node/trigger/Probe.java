package io.miso.node.trigger;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Sends the entries behind a failing one, one at a time, until the receiver accepts one. That shows that the receiver works, even if the trigger has no other key. Pure.
 *
 * <p>A probe writes no receipt. If an overtaken entry succeeds after all, the accepted one is sent again in its turn.
 */
final class Probe {
  private static final long MAX_DELAY_MS = 60_000;

  private final Set<String> failed = new HashSet<>();
  private final long maxEntries;
  private final long delayMs;
  private final long deadlineMs;
  private String accepted = "";

  /** A probe takes a small share of the time for which the key has been failing, so the end of an outage rarely meets one. */
  Probe(String blockingId, long maxEntries, long failingMs, long nowMs) {
    this.maxEntries = Math.min(maxEntries, Letter.MAX_LETTERS);
    this.delayMs = Math.min(MAX_DELAY_MS, failingMs / 100);
    this.deadlineMs = nowMs + 5 * delayMs;
    failed.add(blockingId);
  }

  /** Returns the time that the receiver gets to restart, in case the failing entry has crashed it. */
  long delayMs() {
    return delayMs;
  }

  boolean isSearching() {
    return accepted.isEmpty();
  }

  /** Returns how many due entries {@link #next} needs. */
  int depth() {
    return failed.size() + 1;
  }

  /** Returns nothing if all entries were tried, or if the failing entry is no longer the first. */
  Optional<Event> next(List<Event> due) {
    return due.isEmpty() || !failed.contains(due.get(0).id())
        ? Optional.empty()
        : due.stream().filter(event -> !failed.contains(event.id())).findFirst();
  }

  /** Returns false if the probe has ended without a result. */
  boolean answered(Event event, Verdict verdict, long nowMs) {
    if (verdict.kind() == Verdict.Kind.DELIVERED) {
      accepted = event.id();
      return true;
    }
    failed.add(event.id());
    return verdict.kind() != Verdict.Kind.UNAVAILABLE
        && failed.size() <= maxEntries
        && nowMs < deadlineMs;
  }

  boolean hasOvertaken(Event event) {
    return !isSearching() && failed.contains(event.id());
  }

  boolean hasDelivered(Event event) {
    return accepted.equals(event.id());
  }
}
