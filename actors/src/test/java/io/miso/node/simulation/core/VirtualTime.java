package io.miso.node.simulation.core;

import java.util.PriorityQueue;

/** A clock that jumps from event to event. Events of one time happen in the order in which they were asked for. */
public final class VirtualTime {
  private record Event(long atMs, long number, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(atMs, other.atMs);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private long nowMs;
  private long asked;

  public long nowMs() {
    return nowMs;
  }

  public void after(long delayMs, Runnable action) {
    events.add(new Event(nowMs + Math.max(0, delayMs), asked++, action));
  }

  public void runUntil(long endMs) {
    while (!events.isEmpty() && events.peek().atMs() <= endMs) {
      Event event = events.poll();
      nowMs = event.atMs();
      event.action().run();
    }
    nowMs = endMs;
  }
}
