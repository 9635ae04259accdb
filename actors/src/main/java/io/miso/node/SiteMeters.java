package io.miso.node;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.SiteStatus;
import io.miso.node.NamingMeters.Series;
import io.miso.node.site.SiteOverview;
import io.miso.node.site.SiteOverview.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The meters of the tree of sites, which exist only on a node that has a site. Only a bounded number of sites that are offline or behind have
 * series of their own. Not thread-safe, except that the registry may read the meters at any time.
 */
final class SiteMeters {
  static final int MAX_NAMED_SITES = 100;

  private final List<Meter> totals = new ArrayList<>();
  private final NamingMeters named = new NamingMeters();
  private final Traffic sent = new Traffic(PeerStatus::getFrameBytesSent);
  private final Traffic received = new Traffic(PeerStatus::getFrameBytesReceived);
  private final AtomicLong discarded = new AtomicLong();
  private volatile SiteOverview overview = SiteOverview.of(SiteStatus.getDefaultInstance());
  private volatile boolean hasUplink;

  /** The bytes of all uplinks. The total never falls, although the status loses the figures of an uplink that has ended. */
  private static final class Traffic {
    private final ToLongFunction<PeerStatus> bytes;
    private final AtomicLong total = new AtomicLong();
    private Map<String, Long> counted = Map.of();

    Traffic(ToLongFunction<PeerStatus> bytes) {
      this.bytes = bytes;
    }

    void count(List<PeerStatus> uplinks) {
      Map<String, Long> current = new HashMap<>();
      uplinks.forEach(uplink ->
          current.merge(uplink.getNode().getNodeId(), bytes.applyAsLong(uplink), Long::sum));
      current.forEach((node, now) -> {
        long before = counted.getOrDefault(node, 0L);
        total.addAndGet(now >= before ? now - before : now);
      });
      counted = current;
    }
  }

  void show(SiteStatus status, MeterRegistry registry) {
    overview = SiteOverview.of(status);
    hasUplink = status.getUplinkFault().isEmpty();
    List<PeerStatus> uplinks = SiteOverview.uplinks(status);
    discarded.set(status.getDiscardedEntries());
    sent.count(uplinks);
    received.count(uplinks);
    if (totals.isEmpty()) {
      registerTotals(status.getUplinksCount() > 0, registry);
    }
    showNamed(registry);
  }

  void remove(MeterRegistry registry) {
    totals.forEach(registry::remove);
    named.show(Set.of(), registry);
    totals.clear();
  }

  private void registerTotals(boolean dials, MeterRegistry registry) {
    for (State state : State.values()) {
      totals.add(Gauge.builder("miso.sites", this, meters -> meters.overview.countBelow(state))
          .description("Sites below this node's site, by state")
          .tag("state", state.label())
          .register(registry));
    }
    if (dials) {
      totals.add(Gauge.builder("miso.uplink.connected", this, meters -> meters.hasUplink ? 1 : 0)
          .description("1 while this node has an uplink to the parent site")
          .register(registry));
    }
    totals.add(
        FunctionCounter.builder("miso.uplink.discarded.entries", discarded, AtomicLong::doubleValue)
            .description(
                "Stream entries that expired or were deleted, and may not have reached the parent site")
            .register(registry));
    totals.add(FunctionCounter.builder("miso.uplink.sent", sent.total, AtomicLong::doubleValue)
        .description("Bytes sent to other sites, after compression")
        .baseUnit("bytes")
        .register(registry));
    totals.add(
        FunctionCounter.builder("miso.uplink.received", received.total, AtomicLong::doubleValue)
            .description("Bytes received from other sites, after compression")
            .baseUnit("bytes")
            .register(registry));
  }

  private void showNamed(MeterRegistry registry) {
    SiteOverview current = overview;
    Set<Series> wanted = current.sites().stream()
        .filter(SiteOverview.Entry::needsAttention)
        .limit(MAX_NAMED_SITES)
        .map(entry -> new Series(
            "miso.site." + entry.state().label(),
            entry.state() == State.OFFLINE
                ? "1 while the site is offline; absent otherwise"
                : "1 while the site is online but behind; absent otherwise",
            Tags.of("site", entry.path(), "seen_from", current.name())))
        .collect(Collectors.toSet());
    named.show(wanted, registry);
  }
}
