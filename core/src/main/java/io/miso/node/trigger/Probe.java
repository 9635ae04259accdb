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
  private final long lastRequest;
  private String accepted = "";

  /** @param lastRequest the latest request that has started by now */
  Probe(String blockingId, long maxEntries, long delayMs, long lastRequest, long nowMs) {
    this.lastRequest = lastRequest;
    this.maxEntries = Math.min(maxEntries, Letter.MAX_LETTERS);
    this.delayMs = Math.min(MAX_DELAY_MS, delayMs);
    this.deadlineMs = nowMs + 5 * this.delayMs;
    failed.add(blockingId);
  }

  /** Returns the time that the receiver gets to restart, in case the failing entry has crashed it. */
  long delayMs() {
    return delayMs;
  }

  /** Returns true if this probe has waited behind other keys until the receiver worked again. */
  boolean isObsolete(long lastAccepted, long nowMs) {
    return lastAccepted > lastRequest && nowMs > deadlineMs;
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
