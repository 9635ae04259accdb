package io.miso.node.engine.rights;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.EscrowRow;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches rights for the copy of a bounded counter: pure. One question is open at a time, to who has most as far as is known here. What waits for the
 * rights goes on once they are there, and is refused where nobody gives them; then nobody is asked for a while, which gets longer, unless
 * more is in stock than there was. Who does not answer in time is asked last from then on.
 */
public final class RightsFetch {

  /** What a fetch asks of its surroundings. */
  public interface Effects {

    /** Has a peer asked; ends with {@link #answered}, at once where it cannot be reached. */
    void ask(RightsQuestion question, long number);

    /** Has {@link #overdue} called after so long. */
    void startDeadline(long ms, long wait);

    /** Who else has the function. */
    Holders holders();

    /** Tells a peer that it may ask for what is here. */
    void offer(NodeId peer);
  }

  /** Where rights are. */
  private record Place(NodeId node, long era) {}

  /**
   * What is there.
   *
   * @param given how much the peer has given to this copy from there
   */
  private record Source(Place place, long rights, long given) {}

  private static final long FIRST_PAUSE_MS = 50;
  private static final long LONGEST_PAUSE_MS = 5_000;

  /** With an eighth of what others have on average, a node that sells asks for more. */
  private static final int LOW = 8;

  /** Where the others have fewer on average, nobody asks ahead: the last ones would go to and fro. */
  private static final long FEW = 32;

  private final ReplicaUpdater copy;
  private final NodeClock clock;
  private final long timeoutMs;
  private final Effects effects;
  private final Set<Place> asked = new HashSet<>();

  /** Peers that give up what they have. */
  private final Set<NodeId> offering = new HashSet<>();

  /** Of the last question. */
  private long number;

  /** Of the last time that operations had to wait. */
  private long waits;

  private boolean open;
  private boolean awaited;

  /** How many rights the copy is to have. */
  private long wanted;

  private long pauseMs;
  private long pausedUntilMs = Long.MIN_VALUE;
  private long refusedAtValue;

  /** Whether everybody with rights had been asked for those that something waited for, before the pause: only then nothing waits meanwhile. */
  private boolean allAsked;

  /** Of the last question. */
  private @Nullable Place place;

  /** Did not answer in time. */
  private @Nullable Place slow;

  /** @param timeoutMs how long operations wait at most */
  public RightsFetch(ReplicaUpdater copy, NodeClock clock, long timeoutMs, Effects effects) {
    this.copy = copy;
    this.clock = clock;
    this.timeoutMs = timeoutMs;
    this.effects = effects;
  }

  /** Whether operations wait for rights: those that come later wait behind them. */
  boolean isAwaited() {
    return awaited;
  }

  /** Whether a question is open. */
  public boolean isOpen() {
    return open;
  }

  /**
   * Whether these updates have to wait for rights; then peers are asked.
   *
   * @param untilMs their caller waits as long, by the steady clock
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
    // Who is being asked for less may have more.
    asked.clear();
    awaited = open || askNext();
    if (awaited) {
      // So that a refusal reaches a caller that still waits.
      long leftMs = untilMs == Long.MAX_VALUE ? timeoutMs : (untilMs - clock.steadyMillis()) / 2;
      effects.startDeadline(Math.max(1, Math.min(timeoutMs, leftMs)), ++waits);
    }
    return awaited;
  }

  /** Whether there is something that this copy alone can sell, or give. */
  public boolean hasAny() {
    return own() > 0;
  }

  /** Something was sold: asks for more before there is nothing left. */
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

  /** A peer gives up what it has: all of it is asked for, once no other question is open. */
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

  /** A question was answered, and what came with it is joined. Tells whether what waits goes on. */
  public boolean answered(long question) {
    if (!open || question != number) {
      return false;
    }
    open = false;
    if (Objects.equals(place, slow)) {
      slow = null;
    }
    if (own() >= wanted) {
      pauseMs = 0;
    } else if (awaited && askNext()) {
      return false;
    } else {
      pause();
    }
    return endWait();
  }

  /** It took too long. Tells whether what waits goes on; rights that come later are there for others. */
  public boolean overdue(long wait) {
    if (!awaited || wait != waits) {
      return false;
    }
    open = false;
    number++;
    slow = place;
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
    allAsked = awaited && next().isEmpty();
  }

  private boolean isPaused() {
    return clock.steadyMillis() < pausedUntilMs && clipped(counter()::value) <= refusedAtValue;
  }

  private boolean askNext() {
    Optional<Source> next = next();
    next.ifPresent(this::ask);
    return next.isPresent();
  }

  /** The richest that was not asked yet. */
  private Optional<Source> next() {
    return sources().stream()
        .filter(source -> !asked.contains(source.place()))
        .max(Comparator.comparing((Source source) -> !source.place().equals(slow))
            .thenComparingLong(Source::rights));
  }

  private void ask(Source source) {
    asked.add(source.place());
    open = true;
    long missing = Math.max(1, wanted - own());
    place = source.place();
    long total = plus(source.given(), missing);
    effects.ask(
        new RightsQuestion(place.node(), copy.key(), place.era(), copy.claim(), total), ++number);
  }

  /** What other nodes have. Of each the latest copy alone can still give. */
  private List<Source> sources() {
    @Nullable ReplicaId self = copy.replica();
    Map<NodeId, ReplicaId> latest = new TreeMap<>();
    for (ReplicaId replica : counter().replicas()) {
      latest.put(new NodeId(replica.nodeHigh(), replica.nodeLow()), replica);
    }
    if (self != null) {
      latest.remove(new NodeId(self.nodeHigh(), self.nodeLow()));
    }
    List<Source> sources = new ArrayList<>();
    for (BoundedCounter one : counter().beginnings()) {
      latest.forEach((node, replica) -> {
        long rights = clipped(() -> one.rights(replica));
        if (rights > 0) {
          EscrowRow row = one.rows().get(replica);
          long given = row == null || self == null ? 0 : row.given().getOrDefault(self, 0L);
          sources.add(new Source(new Place(node, one.era()), rights, given));
        }
      });
    }
    return sources;
  }

  /** How many more rights the updates need than there are, as far as others have them. */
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
