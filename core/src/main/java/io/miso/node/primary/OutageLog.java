package io.miso.node.primary;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs when a function becomes unavailable on this node, and when that ends. */
final class OutageLog {
  private static final Logger LOG = LoggerFactory.getLogger(Primaries.class);

  /** A stream that is replaced causes a shorter outage. */
  private static final long MIN_OUTAGE_MS = 3_000;

  private final Map<String, Long> sinceMs = new HashMap<>();
  private final Set<String> reported = new HashSet<>();

  void observe(String function, Route route, long nowMs) {
    if (route.kind() == Route.Kind.UNAVAILABLE) {
      long outageMs = nowMs - sinceMs.computeIfAbsent(function, absent -> nowMs);
      if (outageMs >= MIN_OUTAGE_MS && reported.add(function)) {
        LOG.warn("{}. Its commands fail; 'miso doctor' shows what to do", route.explanation());
      }
    } else if (route.kind() != Route.Kind.WAITING) {
      sinceMs.remove(function);
      if (reported.remove(function)) {
        LOG.info("function '{}' is available again", function);
      }
    }
  }
}
