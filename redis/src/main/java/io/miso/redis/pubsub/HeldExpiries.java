package io.miso.redis.pubsub;

import io.miso.grpc.replication.v1.ExpiryEvent;
import io.miso.grpc.replication.v1.FunctionState;
import io.miso.node.primary.Route;
import io.miso.redis.context.MovableState;
import io.miso.redis.context.ServerContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The recent expiry events of the functions that this node does not serve. TTLs also end while a primary moves, and each node notices them at another time. So the old
 * primary names a time: its own events count up to that deadline, and those of its successor after it.
 */
final class HeldExpiries implements MovableState {
  /** Longer than a move. */
  private static final long MAX_AGE_MS = 15_000;

  private static final long MAX_BYTES = Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 64);
  private static final int EVENT_BYTES = 160;

  /** @param isOwn true if this node was the primary, so that no other node has reported the event */
  private record Held(String function, ExpiryEvent event, boolean isOwn, long sinceMs) {
    long bytes() {
      return (long) EVENT_BYTES + event.getKey().size();
    }
  }

  private record Handover(long untilMs, List<ExpiryEvent> unreported, long sinceMs) {}

  private final ServerContext context;
  private final BiConsumer<String, ExpiryEvent> publisher;
  private final Deque<Held> held = new ArrayDeque<>();
  private final Map<String, Handover> handovers = new HashMap<>();
  private long bytes;

  HeldExpiries(ServerContext context, BiConsumer<String, ExpiryEvent> publisher) {
    this.context = context;
    this.publisher = publisher;
  }

  void hold(String function, ExpiryEvent event) {
    Held next =
        new Held(function, event, route(function).isHere(), context.clock().steadyMillis());
    held.add(next);
    bytes += next.bytes();
    trim();
  }

  /** Returns true if a deadline was the previous primary's to report. */
  boolean isReported(String function, long deadlineMs) {
    Handover handover = handovers.get(function);
    return handover != null && !isOld(handover.sinceMs) && deadlineMs <= handover.untilMs;
  }

  @Override
  public void export(FunctionState.Builder state) {
    held.stream()
        .filter(each -> each.isOwn && each.function.equals(state.getFunction()))
        .forEach(each -> state.addExpiryEvents(each.event));
  }

  @Override
  public void restore(FunctionState state) {
    // If this node's clock is behind, repeating an event is better than dropping that of a new key.
    long untilMs = Math.min(state.getExpiredUntilMs(), context.clock().millis());
    if (untilMs > 0) {
      handovers.put(
          state.getFunction(),
          new Handover(
              untilMs,
              state.getExpiryEventsList().stream()
                  .filter(each -> each.getDeadlineMs() <= untilMs)
                  .toList(),
              context.clock().steadyMillis()));
    }
  }

  @Override
  public void routesChanged() {
    trim();
    handovers.values().removeIf(handover -> isOld(handover.sinceMs));
    handovers.replaceAll(this::release);
    for (int left = held.size(); left > 0; left--) {
      Held next = held.remove();
      if (release(next)) {
        bytes -= next.bytes();
      } else {
        held.add(next);
      }
    }
  }

  /** Returns the rest of a handover. */
  private Handover release(String function, Handover handover) {
    if (!route(function).isLocal()) {
      return handover;
    }
    handover.unreported.forEach(event -> publisher.accept(function, event));
    return new Handover(handover.untilMs, List.of(), handover.sinceMs);
  }

  /** Returns false if an event still has to wait. */
  private boolean release(Held next) {
    Route route = route(next.function);
    boolean isDue = next.isOwn || handovers.containsKey(next.function);
    if (route.isLocal() && isDue && !isReported(next.function, next.event.getDeadlineMs())) {
      publisher.accept(next.function, next.event);
    }
    return route.isLocal() || (next.isOwn && !route.isHere());
  }

  private void trim() {
    while (!held.isEmpty() && (bytes > MAX_BYTES || isOld(held.element().sinceMs))) {
      bytes -= held.remove().bytes();
    }
  }

  private boolean isOld(long sinceMs) {
    return context.clock().steadyMillis() - sinceMs > MAX_AGE_MS;
  }

  private Route route(String function) {
    return context.node().primaries().route(function);
  }
}
