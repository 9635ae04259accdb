package io.miso.node.engine.types;

import io.miso.crdt.TimedChange;
import io.miso.crdt.WriteTimes;
import io.miso.node.identity.HybridClock;
import java.util.function.LongSupplier;

/**
 * What a handler can use besides the state: the node's limits and clocks.
 *
 * @param clock stamps assignments
 * @param generationMs distinguishes a bounded counter that is created now from earlier ones of the same name
 * @param mapLevels the levels of maps that are still allowed, including the updated state
 * @param time the time of a write to a log, or to a field of a top-level map; {@link #UNTIMED} anywhere else
 * @param recipients the nodes that can receive rights in a bounded counter
 */
record WriteScope(
    ValueLimits limits,
    HybridClock clock,
    LongSupplier generationMs,
    int mapLevels,
    TimedChange.Context time,
    Recipients recipients) {

  static final TimedChange.Context UNTIMED = TimedChange.Context.at(WriteTimes.UNKNOWN);

  WriteScope withTime(TimedChange.Context now) {
    return new WriteScope(limits, clock, generationMs, mapLevels, now, recipients);
  }

  WriteScope withRecipients(Recipients nodes) {
    return new WriteScope(limits, clock, generationMs, mapLevels, time, nodes);
  }

  /** Returns the scope of a value in the map that this scope updates. */
  WriteScope inField() {
    return new WriteScope(limits, clock, generationMs, mapLevels - 1, UNTIMED, recipients);
  }
}
