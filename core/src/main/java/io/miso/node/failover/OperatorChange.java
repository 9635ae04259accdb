package io.miso.node.failover;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A forced takeover or a removal, which is proposed until the epoch changes or the time is up. */
record OperatorChange(UnaryOperator<Roles> proposal, long sinceMs, Consumer<String> outcome) {
  static final long TIMEOUT_MS = 8_000;
}
