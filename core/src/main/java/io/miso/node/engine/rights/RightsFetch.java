package io.miso.node.engine.rights;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.EscrowRow;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.engine.rights.OtherSites.Distance;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A pure state machine that fetches rights for a bounded counter's replica. One request is in
 * flight at a time, to the node with the most known rights, first in this site and then in others. Waiting operations resume when the
 * rights arrive, and are refused if no peer gives them. Requests then pause with a growing backoff,
 * unless the counter's value has increased. A peer that times out is slow, and is asked last until it responds in time.
 *
 * <p>After a timeout, the operations wait again only if a source remains that is not slow. Each silent peer therefore delays them at most once.
 */
public final class RightsFetch {

  /** The side effects of a fetch. */
  public interface Effects {

    /**
     * Sends a request to a peer. It ends with {@link #answered}, immediately if the peer is
     * unreachable.
     */
    void ask(RightsQuestion question, long number);

    /** Schedules a call to {@link #overdue} after the delay. */
    void startDeadline(long ms, long wait);

    /** Returns the nodes that can take over the rights when this node stops. */
    Collection<NodeId> successors();

    OtherSites otherSites();

    /** Notifies a peer that it may request this replica's rights. */
    void offer(NodeId peer);
  }

  /** The node and epoch that hold rights. */
  private record Place(NodeId node, long era) {}

  /**
   * The rights at one place.
   *
   * @param given the total that the peer has already given to this replica from that place
   */
  private record Source(Place place, long rights, long given, boolean isInSite) {}

  private static final long FIRST_PAUSE_MS = 50;
  private static final long LONGEST_PAUSE_MS = 5_000;

  /**
   * A node that spends rights prefetches more when it has less than an eighth of the others'
   * average.
   */
  private static final int LOW = 8;

  /** No prefetching below this average, because the last rights would bounce between nodes. */
  private static final long FEW = 32;

  private final ReplicaUpdater copy;
  private final NodeClock clock;
  private final long timeoutMs;
  private final Effects effects;
  private final Set<Place> asked = new HashSet<>();

  /** The peers that are giving up their rights. */
  private final Set<NodeId> offering = new HashSet<>();

  /** The places that have timed out, each with the number of that wait. Each timeout drops those that are no longer sources. */
  private final Map<Place, Long> slow = new HashMap<>();

  /** The number of the last request. */
  private long number;

  /** The number of the last wait. */
  private long waits;

  private boolean open;
  private boolean awaited;

  /** The number of rights that this replica should reach. */
  private long wanted;

  private long pauseMs;
  private long pausedUntilMs = Long.MIN_VALUE;
  private long refusedAtValue;

  /**
   * Whether every peer with rights is slow, or was asked for a waiting operation before the pause. Only then do
   * operations not wait during the pause.
   */
  private boolean allAsked;

  /** The target of the last request. */
  private @Nullable Place place;

  /** @param timeoutMs the longest time that operations wait */
  public RightsFetch(ReplicaUpdater copy, NodeClock clock, long timeoutMs, Effects effects) {
    this.copy = copy;
    this.clock = clock;
    this.timeoutMs = timeoutMs;
    this.effects = effects;
  }

  /** Returns true if operations are waiting for rights. Later operations queue behind them. */
  boolean isAwaited() {
    return awaited;
  }

  /** Returns true if a request is in flight. */
  public boolean isOpen() {
    return open;
  }

  /**
   * Returns true if these updates must wait for rights, and then requests the rights from peers.
   *
   * @param untilMs the caller's deadline, by the steady clock
   */
  public boolean holds(List<Update> updates, long untilMs) {
    if (awaited) {
      return true;
    }
    long lacking = updates.isEmpty() ? 0 : lacking(updates);
    if (lacking == 0 || (allAsked && isPaused())) {
      return false;
    }
    wanted = plus(own(), lacking);
    // A peer that was asked for fewer rights may have more.
    asked.clear();
    awaited = open || askNext();
    if (awaited) {
      // Time out early enough for a refusal to reach the caller before its deadline.
      long leftMs = untilMs == Long.MAX_VALUE ? timeoutMs : (untilMs - clock.steadyMillis()) / 2;
      effects.startDeadline(Math.max(1, Math.min(timeoutMs, leftMs)), ++waits);
    }
    return awaited;
  }

  /** Returns true if this replica has rights to spend or give. */
  public boolean hasAny() {
    return own() > 0;
  }

  /** Prefetches rights after a subtraction, before they run out. */
  public void lookAhead() {
    if (open || isPaused()) {
      return;
    }
    BoundedCounter counter = counter();
    long own = own();
    long average = (clipped(counter::value) - own) / Math.max(1, counter.rows().size());
    if (average >= FEW && own < average / LOW) {
      wanted = own + 1;
      asked.clear();
      askNext();
    }
  }

  /** Requests all rights of a peer that is giving them up, once no other request is in flight. */
  public void offered(NodeId peer) {
    asked.clear();
    offering.add(peer);
    takeOffers();
  }

  private void takeOffers() {
    if (open || offering.isEmpty()) {
      return;
    }
    Optional<Source> offered = sources().stream()
        .filter(source -> offering.contains(source.place().node()))
        .filter(source -> !asked.contains(source.place()))
        .findFirst();
    if (offered.isPresent()) {
      wanted = plus(own(), offered.get().rights());
      ask(offered.get());
    } else {
      offering.clear();
    }
  }

  /**
   * Handles a response whose state is already joined. Returns true if the waiting operations
   * resume.
   */
  public boolean answered(long question) {
    if (!open || question != number) {
      return false;
    }
    open = false;
    slow.remove(place);
    if (own() >= wanted) {
      pauseMs = 0;
    } else if (awaited && askNext()) {
      return false;
    } else {
      pause();
    }
    return endWait();
  }

  /**
   * Handles a timeout. Returns true if the waiting operations resume. Rights that arrive later
   * serve other operations.
   */
  public boolean overdue(long wait) {
    if (!awaited || wait != waits) {
      return false;
    }
    open = false;
    number++;
    slow.put(Objects.requireNonNull(place), wait);
    slow.keySet().retainAll(sources().stream().map(Source::place).collect(Collectors.toSet()));
    pause();
    return endWait();
  }

  private boolean endWait() {
    boolean waited = awaited;
    awaited = false;
    takeOffers();
    return waited;
  }

  private void pause() {
    pauseMs = Math.min(LONGEST_PAUSE_MS, Math.max(FIRST_PAUSE_MS, 2 * pauseMs));
    pausedUntilMs = clock.steadyMillis() + pauseMs;
    refusedAtValue = clipped(counter()::value);
    allAsked = awaited && next().map(source -> slow.containsKey(source.place())).orElse(true);
  }

  private boolean isPaused() {
    return clock.steadyMillis() < pausedUntilMs && clipped(counter()::value) <= refusedAtValue;
  }

  private boolean askNext() {
    Optional<Source> next = next();
    next.ifPresent(this::ask);
    return next.isPresent();
  }

  /** Returns the source with the most rights that has not been asked yet. Other sites come later. Slow sources come last, and take turns. */
  private Optional<Source> next() {
    return sources().stream()
        .filter(source -> !asked.contains(source.place()))
        .max(Comparator.comparingLong((Source source) -> -slow.getOrDefault(source.place(), 0L))
            .thenComparing(Source::isInSite)
            .thenComparingLong(Source::rights));
  }

  private void ask(Source source) {
    asked.add(source.place());
    open = true;
    long missing = Math.max(1, wanted - own());
    place = source.place();
    long total = plus(source.given(), missing);
    effects.ask(
        new RightsQuestion(
            place.node(), copy.key(), place.era(), copy.claim(), total, OptionalLong.empty()),
        ++number);
  }

  /**
   * Returns the rights of other nodes. Only the latest replica of each node can still give rights.
   */
  private List<Source> sources() {
    @Nullable ReplicaId self = copy.replica();
    Map<NodeId, ReplicaId> latest = new TreeMap<>();
    for (ReplicaId replica : counter().replicas()) {
      latest.put(new NodeId(replica.nodeHigh(), replica.nodeLow()), replica);
    }
    if (self != null) {
      latest.remove(new NodeId(self.nodeHigh(), self.nodeLow()));
    }
    Map<NodeId, Distance> distances = new HashMap<>();
    OtherSites sites = effects.otherSites();
    latest.keySet().forEach(node -> distances.put(node, sites.distance(node, copy.key())));
    latest.keySet().removeIf(node -> distances.get(node) == Distance.NO_ROUTE);
    List<Source> sources = new ArrayList<>();
    for (BoundedCounter one : counter().beginnings()) {
      latest.forEach((node, replica) -> {
        long rights = clipped(() -> one.rights(replica));
        if (rights > 0) {
          EscrowRow row = one.rows().get(replica);
          long given = row == null || self == null ? 0 : row.given().getOrDefault(self, 0L);
          sources.add(new Source(
              new Place(node, one.era()),
              rights,
              given,
              distances.get(node) == Distance.SAME_SITE));
        }
      });
    }
    return sources;
  }

  /** Returns how many more rights the updates need, counting only those that peers can supply. */
  private long lacking(List<Update> updates) {
    long own = own();
    long value = -1;
    long lacking = 0;
    for (Update update : updates) {
      long amount = taken(update);
      if (update instanceof Update.CounterAdd add) {
        own = plus(own, add.amount());
      } else if (amount <= own) {
        own -= amount;
      } else {
        value = value < 0 ? clipped(counter()::value) : value;
        if (amount - own <= value - own() - lacking) {
          lacking += amount - own;
          own = 0;
        }
      }
    }
    return lacking;
  }

  private static long taken(Update update) {
    if (update instanceof Update.CounterSubtract subtract) {
      return Math.max(0, subtract.amount());
    }
    if (update instanceof Update.RightsTransferByName transfer) {
      return Math.max(0, transfer.amount());
    }
    return update instanceof Update.RightsTransfer transfer ? Math.max(0, transfer.amount()) : 0;
  }

  private BoundedCounter counter() {
    return (BoundedCounter) copy.state();
  }

  private long own() {
    @Nullable ReplicaId replica = copy.replica();
    return replica == null ? 0 : clipped(() -> counter().rights(replica));
  }

  private static long plus(long one, long other) {
    return one > Long.MAX_VALUE - other ? Long.MAX_VALUE : one + other;
  }

  private static long clipped(LongSupplier exact) {
    try {
      return exact.getAsLong();
    } catch (ArithmeticException beyond64Bits) {
      return Long.MAX_VALUE;
    }
  }
}
