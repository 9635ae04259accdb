package io.miso.node.replication.peer;

import static java.util.Objects.requireNonNull;

import io.miso.node.engine.tombstone.TombstoneRule;
import io.miso.node.function.Connections;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.replication.sync.SyncPlan;
import io.miso.node.replication.sync.SyncReport;
import io.miso.node.runtime.Mailbox;
import io.miso.node.site.SiteNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks up to which number the neighbouring sites, and the peers that this node reaches only through others, have its tombstones. It asks them only while a tombstone
 * waits for that. Thread-safe.
 */
final class RelayedTombstones implements TombstoneRule.Relayed {
  /** Lets one sweep of the tombstones collect the sites to ask. */
  private static final Duration DELAY = Duration.ofSeconds(1);

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** A site with a node that is down keeps failing to confirm, and each attempt uses its uplink. */
  private static final long FIRST_BACKOFF_MS = 5_000;

  private static final long MAX_BACKOFF_MS = 30 * 60_000;

  /** A function without waiting tombstones is forgotten after this time. */
  private static final long UNUSED_MS = 60 * 60_000;

  /** One site's confirmations for one function. */
  private static final class Site {
    private long confirmed = Long.MIN_VALUE;

    /** The highest number of a tombstone that has waited for the site. */
    private long wanted = Long.MIN_VALUE;

    /** The value of {@link #wanted} when the site was asked. */
    private long asked;

    private long retryAtMs = Long.MIN_VALUE;
    private long backoffMs;
    private boolean isAsked;
  }

  private static final class OfFunction {
    private final Map<String, Site> sites = new HashMap<>();
    private final Set<String> wanted = new TreeSet<>();
    private Set<String> failedPeers = Set.of();
    private long usedMs;
  }

  private record Node(Mailbox<Consumer<PeersCore>> peers, NodeClock clock) {}

  private final FunctionDirectory directory;
  private final Map<String, OfFunction> functions = new HashMap<>();
  private final List<Predicate<CrdtKey>> holds = new CopyOnWriteArrayList<>();
  private volatile @Nullable Node node;

  RelayedTombstones(FunctionDirectory directory) {
    this.directory = directory;
  }

  void started(Mailbox<Consumer<PeersCore>> peers, NodeClock clock) {
    node = new Node(peers, clock);
  }

  @Override
  public boolean isNeeded() {
    return !holds.isEmpty() || !directory.view().sites().isEmpty() || hasStrangers();
  }

  /** See {@link PeerReplication#holdTombstones}. */
  synchronized Runnable hold(String siteKey, Predicate<CrdtKey> keys) {
    holds.add(keys);
    for (OfFunction function : functions.values()) {
      Site site = function.sites.get(siteKey);
      if (site != null) {
        site.confirmed = Long.MIN_VALUE;
        site.asked = Long.MIN_VALUE;
      }
    }
    return () -> holds.remove(keys);
  }

  /** Returns true if a peer did not confirm a function's tombstones when this node last asked its site. */
  synchronized boolean hasFailedToConfirm(NodeId peer, String name) {
    OfFunction function = functions.get(name);
    return function != null && function.failedPeers.contains(peer.hex());
  }

  private boolean isHeld(CrdtKey key) {
    return !holds.isEmpty() && holds.stream().anyMatch(keys -> keys.test(key));
  }

  private boolean hasStrangers() {
    return !directory.topology().connections().strangers().isEmpty();
  }

  @Override
  public boolean haveAll(CrdtKey key, boolean isWithPeers, long number) {
    Node started = node;
    if (started == null
        || isHeld(key)
        || directory.hasYetToMeetSite()
        || (!isWithPeers && !hasStrangers())) {
      return false;
    }
    List<String> keys = new ArrayList<>(isWithPeers ? List.of() : List.of(SiteNames.OWN));
    directory.view().holdingSites(key).forEach(site -> keys.add(site.key()));
    return keys.isEmpty() || haveConfirmed(key.object().function(), keys, number, started);
  }

  private synchronized boolean haveConfirmed(
      String name, List<String> keys, long number, Node started) {
    OfFunction function = functions.computeIfAbsent(name, same -> new OfFunction());
    function.usedMs = started.clock().steadyMillis();
    boolean wasScheduled = !function.wanted.isEmpty();
    boolean haveAll = true;
    for (String key : keys) {
      Site site = function.sites.computeIfAbsent(key, same -> new Site());
      if (site.confirmed < number) {
        site.wanted = Math.max(site.wanted, number);
        haveAll = false;
        if (!site.isAsked && function.usedMs >= site.retryAtMs) {
          function.wanted.add(key);
        }
      }
    }
    if (!wasScheduled && !function.wanted.isEmpty()) {
      started
          .peers()
          .tell(peers -> peers.later(
              List.of("tombstones", name),
              DELAY,
              () -> ask(name, function, peers, started.clock())));
    }
    return haveAll;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // a relayed wait does not fail
  private synchronized void ask(
      String name, OfFunction function, PeersCore peers, NodeClock clock) {
    long nowMs = clock.steadyMillis();
    functions.values().removeIf(each -> nowMs - each.usedMs > UNUSED_MS);
    Connections connections = directory.topology().connections();
    // An offline site gets no backoff, because not asking it costs nothing.
    List<String> keys = function.wanted.stream()
        .filter(key -> key.equals(SiteNames.OWN) || !connections.routesTo(key).isEmpty())
        .toList();
    function.wanted.clear();
    if (!keys.isEmpty()) {
      for (String key : keys) {
        Site site = requireNonNull(function.sites.get(key));
        site.isAsked = true;
        site.asked = site.wanted;
      }
      peers
          .relay(SyncPlan.ofTombstones(name, keys, TIMEOUT))
          .thenAccept(report -> answered(function, keys, report, clock.steadyMillis()));
    }
  }

  private synchronized void answered(
      OfFunction function, List<String> keys, SyncReport report, long nowMs) {
    if (keys.contains(SiteNames.OWN)) {
      function.failedPeers = Stream.concat(
              report.result().missing().stream(), report.result().unreachable().stream())
          .map(NodeInfo::nodeId)
          .collect(Collectors.toSet());
    }
    for (String key : keys) {
      Site site = requireNonNull(function.sites.get(key));
      site.isAsked = false;
      if (report.completeSites().contains(key)) {
        site.confirmed = site.asked;
        site.backoffMs = 0;
      } else {
        site.backoffMs = Math.min(MAX_BACKOFF_MS, Math.max(FIRST_BACKOFF_MS, 2 * site.backoffMs));
      }
      site.retryAtMs = nowMs + site.backoffMs;
    }
  }
}
