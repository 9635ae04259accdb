package io.miso.node;

import akka.actor.Cancellable;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.BulkTransfer;
import io.miso.grpc.node.v1.LimitStatus;
import io.miso.grpc.node.v1.PeerPosition;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.node.v1.StateTraffic;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents.Restored;
import io.miso.node.settings.Limit;
import io.miso.node.storage.Storage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a node's metrics to a Micrometer registry:
 * {@code new NodeMetrics(node).bindTo(registry)}. Only users of this class need
 * {@code io.micrometer:micrometer-core} (1.15 or newer) on the class path. Clients cannot create an
 * unbounded number of series, because only a limited number of names is used as
 * tags. This class is thread-safe.
 */
public final class NodeMetrics implements MeterBinder, AutoCloseable {
  private static final Duration REFRESH = Duration.ofSeconds(10);

  /** The maximum number of peers that get their own series. */
  private static final int MOST_PEERS = 100;

  private static final Duration[] LATENCIES = {
    Duration.ofNanos(100_000),
    Duration.ofNanos(250_000),
    Duration.ofNanos(500_000),
    Duration.ofMillis(1),
    Duration.ofNanos(2_500_000),
    Duration.ofMillis(5),
    Duration.ofMillis(10),
    Duration.ofMillis(25),
    Duration.ofMillis(50),
    Duration.ofMillis(100),
    Duration.ofMillis(250),
    Duration.ofSeconds(1),
    Duration.ofSeconds(5)
  };

  private final MisoNode node;
  private final Map<String, OfPeer> peers = new HashMap<>();
  private final NamingMeters faults = new NamingMeters();
  private final SiteMeters sites = new SiteMeters();
  private final TriggerMeters triggers = new TriggerMeters();
  private final FunctionMeters functions = new FunctionMeters();
  private final List<Meter> fixed = new ArrayList<>();
  private final Operations operations = new Operations();
  private final Peers exchange = new Peers();
  private volatile @Nullable MeterRegistry registry;
  private volatile boolean closed;
  private volatile Cancellable refreshing = Cancellable.alreadyCancelled();
  private volatile Figures latest =
      new Figures(StatusResponse.getDefaultInstance(), 0, Map.of(), 0, Storage.Commits.NONE, 0);

  public NodeMetrics(MisoNode node) {
    this.node = node;
  }

  /**
   * Starts measuring the node, until this object is closed or the node stops.
   *
   * @throws IllegalStateException if it was called before; to use several registries, combine them
   *     in a {@code CompositeMeterRegistry}
   */
  @Override
  public void bindTo(MeterRegistry into) {
    synchronized (this) {
      if (registry != null) {
        throw new IllegalStateException("these metrics are already bound to a registry");
      }
      registry = into;
      bindFixed(into);
      exchange.bindTo(into);
    }
    node.observe(operations);
    node.observe(exchange);
    refreshing = node.everyWhileItRuns(REFRESH, this::refresh);
    node.atItsEnd(this::close);
  }

  /**
   * Refreshes the node's figures, which otherwise happens every ten seconds. The stage completes
   * when the registry has the new values.
   */
  public CompletionStage<Void> refresh() {
    return node.figures().thenAccept(this::show);
  }

  /** Stops measuring, and removes the meters from the registry. */
  @Override
  public void close() {
    refreshing.cancel();
    node.observe((ObservedOperations.Observer) null);
    node.observe((PeerEvents.Observer) null);
    synchronized (this) {
      closed = true;
      @Nullable MeterRegistry from = registry;
      if (from != null) {
        fixed.forEach(from::remove);
        peers.values().forEach(peer -> peer.meters.forEach(from::remove));
        operations.meters().forEach(from::remove);
        exchange.meters.forEach(from::remove);
        faults.show(StatusResponse.getDefaultInstance(), from);
        sites.remove(from);
        triggers.show(List.of(), from);
        functions.show(List.of(), from);
        fixed.clear();
        peers.clear();
      }
    }
  }

  private void bindFixed(MeterRegistry into) {
    gauge(
        into,
        "miso.functions",
        "Functions that run on this node or whose replicas it keeps",
        Tags.empty(),
        seen -> seen.status().getFunctionsCount());
    gauge(
        into,
        "miso.objects",
        "Non-empty Stateful Objects on this node",
        Tags.empty(),
        Figures::objects);
    for (CrdtType type : CrdtType.values()) {
      gauge(
          into,
          "miso.crdts",
          "Non-empty CRDTs on this node",
          Tags.of("type", type.label()),
          seen -> seen.crdts().getOrDefault(type, 0));
    }
    gauge(into, "miso.sessions", "Client sessions on this node", Tags.empty(), Figures::sessions);
    for (Reachability state : List.of(
        Reachability.CONNECTING,
        Reachability.REACHABLE,
        Reachability.SUSPECTED,
        Reachability.UNREACHABLE)) {
      gauge(
          into,
          "miso.peers",
          "Known peers, by reachability",
          Tags.of("state", lower(state)),
          seen -> seen.status().getPeersList().stream()
              .filter(peer -> peer.getReachability() == state)
              .count());
    }
    for (Limit limit : Limit.values()) {
      // Registered up front, because Prometheus does not count a series' first sample as an
      // increase.
      fixed.add(FunctionCounter.builder(
              "miso.refusals", this, metrics -> metrics.refusedBy(limit.setting()))
          .description("Requests rejected because a configured limit was reached")
          .tags("limit", limit.setting())
          .register(into));
    }
    bytes(
        into,
        "miso.heap.live",
        "Live heap after the last garbage collection",
        seen -> seen.status().getHeap().getLiveBytes());
    bytes(
        into,
        "miso.heap.most",
        "Maximum size of the heap area for long-lived objects",
        seen -> seen.status().getHeap().getMostBytes());
    gauge(
        into,
        "miso.heap.full",
        "1 while the heap limit is exceeded and writes that need more memory are rejected",
        Tags.empty(),
        seen -> seen.status().getHeap().getFull() ? 1 : 0);
    fixed.add(TimeGauge.builder(
            "miso.certificate.left",
            this,
            TimeUnit.MILLISECONDS,
            metrics -> metrics.certificateLeftMs(into))
        .description("Time until the node's certificate expires; NaN without a certificate")
        .register(into));
    bytes(into, "miso.storage.size", "Size of the node's data files", Figures::diskBytes);
    gauge(
        into,
        "miso.storage.failing",
        "1 while the node cannot write to its disk and rejects writes",
        Tags.empty(),
        seen -> seen.status().getStorage().getFault().isEmpty() ? 0 : 1);
    gauge(
        into,
        "miso.storage.damaged",
        "CRDTs whose stored state is damaged and that no peer has supplied yet",
        Tags.empty(),
        seen -> seen.status().getStorage().getDamagedCrdts());
    gauge(
        into,
        "miso.storage.incomplete",
        "1 while the node lacks data that it cannot name, after damage",
        Tags.empty(),
        seen -> seen.status().getStorage().getIncomplete() ? 1 : 0);
    gauge(
        into,
        "miso.recovery.set.aside",
        "Values that were set aside and wait for 'miso set-aside'",
        Tags.empty(),
        seen -> seen.status().getSetAside().getValues());
    gauge(
        into,
        "miso.recovery.kept",
        "Values that were kept although a peer may have deleted a part of them, up to 1,000",
        Tags.empty(),
        seen -> seen.status().getSetAside().getKept());
    fixed.add(FunctionTimer.builder(
            "miso.storage.commits",
            this,
            metrics -> metrics.latest.commits().count(),
            metrics -> metrics.latest.commits().sumMs(),
            TimeUnit.MILLISECONDS)
        .description("Disk commits")
        .register(into));
  }

  private void gauge(
      MeterRegistry into,
      String name,
      String description,
      Tags tags,
      ToDoubleFunction<Figures> value) {
    fixed.add(Gauge.builder(name, this, metrics -> value.applyAsDouble(metrics.latest))
        .description(description)
        .tags(tags)
        .register(into));
  }

  private void bytes(
      MeterRegistry into, String name, String description, ToDoubleFunction<Figures> value) {
    fixed.add(Gauge.builder(name, this, metrics -> value.applyAsDouble(metrics.latest))
        .description(description)
        .baseUnit("bytes")
        .register(into));
  }

  private synchronized void show(Figures seen) {
    @Nullable MeterRegistry into = registry;
    if (into == null || closed) {
      return;
    }
    latest = seen;
    operations.look();
    faults.show(seen.status(), into);
    functions.show(seen.status().getFunctionsList(), into);
    triggers.show(seen.status().getTriggersList(), into);
    if (seen.status().hasSite()) {
      sites.show(seen.status().getSite(), into);
    }
    Map<String, PeerStatus> present = new HashMap<>();
    for (PeerStatus peer : seen.status().getPeersList()) {
      if (present.size() < MOST_PEERS) {
        present.put(peer.getNode().getName() + " " + peer.getNode().getAddress(), peer);
      }
    }
    peers.entrySet().removeIf(known -> {
      boolean isGone = !present.containsKey(known.getKey());
      if (isGone) {
        known.getValue().meters.forEach(into::remove);
      }
      return isGone;
    });
    present.forEach((key, status) ->
        peers.computeIfAbsent(key, unused -> new OfPeer(status, into)).latest = status);
  }

  private double certificateLeftMs(MeterRegistry into) {
    long endsMs = latest.status().getSecurity().getCertificateEndsMs();
    return endsMs == 0 ? Double.NaN : endsMs - into.config().clock().wallTime();
  }

  private double refusedBy(String setting) {
    return latest.status().getLimitsList().stream()
        .filter(limit -> limit.getSetting().equals(setting))
        .mapToLong(LimitStatus::getRefused)
        .sum();
  }

  private static String lower(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  /** The meters of replication with one peer. */
  private static final class OfPeer {
    private final List<Meter> meters = new ArrayList<>();
    private volatile PeerStatus latest;

    OfPeer(PeerStatus status, MeterRegistry into) {
      latest = status;
      Tags peer = Tags.of(
          "peer", status.getNode().getName(), "address", status.getNode().getAddress());
      meters.add(Gauge.builder(
              "miso.peer.reachable",
              this,
              of -> of.latest.getReachability() == Reachability.REACHABLE ? 1 : 0)
          .description("1 while the peer is reachable")
          .tags(peer)
          .register(into));
      meters.add(TimeGauge.builder(
              "miso.replication.behind",
              this,
              TimeUnit.MILLISECONDS,
              of -> of.latest.getOldestUnacknowledgedMs())
          .description("Age of the oldest local change that the peer has not acknowledged")
          .tags(peer)
          .register(into));
      meters.add(
          Gauge.builder("miso.replication.waiting", this, of -> of.latest.getUnacknowledged())
              .description("CRDTs with changes that the peer has not acknowledged")
              .tags(peer)
              .register(into));
      gauge(
          into,
          peer,
          "miso.replication.behind.commits",
          "Commits of this node since the peer last had everything of a function; the maximum over all functions",
          of -> of.getPositionsList().stream()
              .mapToLong(PeerPosition::getCommitsBehind)
              .max()
              .orElse(0));
      gauge(
          into,
          peer,
          "miso.replication.scans",
          "Functions for which the peer needs a scan, or is getting one",
          of -> of.getPositionsList().stream().filter(PeerPosition::getScans).count());
      gauge(
          into,
          peer,
          "miso.replication.scan.remaining",
          "Estimated CRDTs that the running scans to and from the peer have yet to examine",
          of -> of.getBulkTransfersList().stream().mapToLong(OfPeer::remaining).sum());
      gauge(
          into,
          peer,
          "miso.peer.holds.tombstones",
          "1 while this node keeps tombstones because the peer may lack them",
          of -> of.getPositionsList().stream().anyMatch(PeerPosition::getHoldsTombstones) ? 1 : 0);
      count(
          into,
          peer,
          "miso.replication.batches",
          null,
          "Replication batches sent to the peer",
          PeerStatus::getBatchesSent);
      count(
          into,
          peer,
          "miso.replication.repairs",
          null,
          "CRDTs that an audit found to differ from the peer's replica",
          PeerStatus::getCrdtsRepaired);
      count(
          into,
          peer,
          "miso.replication.received",
          "bytes",
          "Bytes of CRDT state received from the peer",
          PeerStatus::getStateBytesReceived);
      sent(into, peer, "delta", StateTraffic::getDeltaBytes);
      sent(into, peer, "full", StateTraffic::getFullStateBytes);
      sent(into, peer, "difference", StateTraffic::getDifferenceBytes);
      sent(into, peer, "again", StateTraffic::getAgainBytes);
    }

    private static long remaining(BulkTransfer scan) {
      return Math.max(0, scan.getTotal() - scan.getDone());
    }

    private void gauge(
        MeterRegistry into,
        Tags tags,
        String name,
        String description,
        ToDoubleFunction<PeerStatus> value) {
      meters.add(Gauge.builder(name, this, of -> value.applyAsDouble(of.latest))
          .description(description)
          .tags(tags)
          .register(into));
    }

    private void sent(
        MeterRegistry into, Tags peer, String kind, ToDoubleFunction<StateTraffic> bytes) {
      count(
          into,
          peer.and("kind", kind),
          "miso.replication.sent",
          "bytes",
          "Bytes of CRDT state sent to the peer, by kind: deltas, full states, differences and retransmissions",
          status -> bytes.applyAsDouble(status.getSent()));
    }

    private void count(
        MeterRegistry into,
        Tags tags,
        String name,
        @Nullable String unit,
        String description,
        ToDoubleFunction<PeerStatus> value) {
      meters.add(FunctionCounter.builder(name, this, of -> value.applyAsDouble(of.latest))
          .description(description)
          .baseUnit(unit)
          .tags(tags)
          .register(into));
    }
  }

  /**
   * The meters of peer events, aggregated over all peers. Buckets per peer would be too many
   * series.
   */
  private static final class Peers implements PeerEvents.Observer {
    private static final Duration[] LAGS = Stream.of(
            50, 100, 200, 300, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000, 600_000)
        .map(Duration::ofMillis)
        .toArray(Duration[]::new);

    private final List<Meter> meters = new ArrayList<>();
    private final Map<Restored, Counter> restores = new EnumMap<>(Restored.class);
    private @Nullable Timer lag;

    /** Registers the meters. Must be called before the first event. */
    void bindTo(MeterRegistry into) {
      Timer timer = Timer.builder("miso.replication.lag")
          .description("Time from a local change to its acknowledgement by a peer")
          .serviceLevelObjectives(LAGS)
          .register(into);
      lag = timer;
      meters.add(timer);
      for (Restored result : Restored.values()) {
        restores.put(
            result,
            Counter.builder("miso.restores")
                .description(
                    "Initial fetches of a CRDT from peers before its first use on this node")
                .tags("result", lower(result))
                .register(into));
      }
      meters.addAll(restores.values());
    }

    @Override
    public void acknowledged(long lagMs) {
      Objects.requireNonNull(lag).record(lagMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void restored(Restored result) {
      Objects.requireNonNull(restores.get(result)).increment();
    }
  }

  /** Counts and times operations when they complete. */
  private final class Operations implements ObservedOperations.Observer {
    private static final int MANY_A_SECOND = 1_000;

    /** Under load, one in this many operations is timed. */
    private static final int TIMED_WHEN_BUSY = 8;

    private final Map<CrdtType, OfKind> changes = new EnumMap<>(CrdtType.class);
    private final Map<CrdtType, OfKind> reads = new EnumMap<>(CrdtType.class);

    /**
     * True under load, when timing every operation would cost more than all other metrics together.
     */
    private volatile boolean isBusy;

    private long lookedAt;
    private double countedThen;

    Operations() {
      for (CrdtType type : CrdtType.values()) {
        changes.put(type, new OfKind(type, "change"));
        reads.put(type, new OfKind(type, "read"));
      }
    }

    @Override
    public long begins() {
      return isBusy && ThreadLocalRandom.current().nextInt(TIMED_WHEN_BUSY) > 0 ? UNTIMED : now();
    }

    /** Updates {@link #isBusy} from the operation rate. Must be called periodically. */
    void look() {
      long now = now();
      long passedMs = TimeUnit.NANOSECONDS.toMillis(now - lookedAt);
      if (passedMs >= 1_000) {
        double all = kinds()
            .flatMap(kind -> kind.counters.values().stream())
            .mapToDouble(Counter::count)
            .sum();
        isBusy = (all - countedThen) * 1_000 / passedMs > MANY_A_SECOND;
        countedThen = all;
        lookedAt = now;
      }
    }

    private long now() {
      return registry().config().clock().monotonicTime();
    }

    @Override
    public void ended(CrdtType type, boolean isChange, String result, int operations) {
      if (operations > 0 && !closed) {
        of(type, isChange).counter(result).increment(operations);
      }
    }

    @Override
    public void answered(CrdtType type, boolean isChange, long began) {
      if (!closed) {
        of(type, isChange).timer().record(now() - began, TimeUnit.NANOSECONDS);
      }
    }

    private OfKind of(CrdtType type, boolean isChange) {
      return Objects.requireNonNull((isChange ? changes : reads).get(type));
    }

    private Stream<OfKind> kinds() {
      return Stream.concat(changes.values().stream(), reads.values().stream());
    }

    private MeterRegistry registry() {
      return Objects.requireNonNull(registry);
    }

    List<Meter> meters() {
      return kinds().flatMap(OfKind::meters).toList();
    }

    /**
     * The meters for the writes or the reads of one type. They are registered at their first use.
     */
    private final class OfKind {
      private final Tags tags;
      private final Map<String, Counter> counters = new ConcurrentHashMap<>();
      private volatile @Nullable Timer timer;

      OfKind(CrdtType type, String kind) {
        tags = Tags.of("type", type.label(), "kind", kind);
      }

      Counter counter(String result) {
        @Nullable Counter known = counters.get(result);
        return known != null ? known : counters.computeIfAbsent(result, this::newCounter);
      }

      /** Needs no lock, because the registry returns the same timer for the same name and tags. */
      Timer timer() {
        @Nullable Timer known = timer;
        if (known == null) {
          known = Timer.builder("miso.operation.duration")
              .description(
                  "Operation latency. Operations that arrive together count once, reads served immediately are not timed, and above 1,000 per second one in eight is sampled")
              .tags(tags)
              .serviceLevelObjectives(LATENCIES)
              .register(registry());
          timer = known;
        }
        return known;
      }

      private Counter newCounter(String result) {
        return Counter.builder("miso.operations")
            .description("CRDT operations by the clients of this node")
            .tags(tags.and("result", result))
            .register(registry());
      }

      Stream<Meter> meters() {
        return Stream.concat(counters.values().stream(), Stream.ofNullable(timer));
      }
    }
  }
}
