package io.miso.node.replication.audit;

import io.miso.grpc.replication.v1.Digests;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.function.FunctionView;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.position.Feeds;
import io.miso.node.replication.stream.PeerIdentity;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Now and then compares the functions that this node and one peer both want. Positions make the nodes converge without it, so a difference in content means damage or a bug.
 * Replicas also differ if a name was used again after only one node had dropped its tombstone. A difference is repaired, counted and logged. An earlier release has no positions, and relies on the rounds that it starts. Pure; time is an input.
 */
public final class Audit {
  private static final Logger LOG = LoggerFactory.getLogger(Audit.class);

  private static final double JITTER = 0.25;

  /** A table is freed after this long without a frame, plus the pause after reading it. The peer may need that long for its own. */
  private static final long TABLE_KEPT_MS = 10_000;

  /** The pause after reading a table is this many times as long as the reading, however often the peer starts a round. */
  static final int PAUSE_PER_WORK = 10;

  /** The rest of the conversation with the peer. */
  public interface Link {
    void send(Digests frame);

    /** Reads a table on another thread, and passes it on in a later message of the peer's actor. */
    void read(Set<String> functions, boolean followsLoads, Consumer<DigestTable> then);

    /** Returns the time by the clock that the other methods are given. */
    long nowMs();
  }

  private final Feeds feeds;
  private final Copies copies;
  private final PeerTraffic traffic;
  private final Link link;
  private final long intervalMs;
  private final RandomGenerator random;
  private final Reconciliation reconciliation = new Reconciliation(new PeerView());
  private PeerIdentity peer;
  private Set<String> wantedHere = Set.of();

  /** How far the peer was in each function when the table was requested. */
  private Map<String, Long> covered = Map.of();

  private @Nullable DigestTable table;
  private boolean isReading;

  /** True until the peer has responded to the start of a round. */
  private boolean isOwnRoundOpen;

  private long lastFrameMs;
  private long nextRoundMs = Long.MIN_VALUE;
  private long nextReadMs = Long.MIN_VALUE;
  private int repaired;
  private @Nullable CrdtKey example;

  public Audit(
      PeerIdentity peer,
      Duration interval,
      Feeds feeds,
      Copies copies,
      PeerTraffic traffic,
      RandomGenerator random,
      Link link) {
    this.peer = peer;
    this.intervalMs = interval.toMillis();
    this.feeds = feeds;
    this.copies = copies;
    this.traffic = traffic;
    this.random = random;
    this.link = link;
  }

  private final class PeerView implements Reconciliation.View {
    @Override
    public boolean isChanging(DigestTable.Entry replica) {
      String function = replica.key().object().function();
      long number = covered.getOrDefault(function, ChangeNumbers.NONE);
      return !feeds.isTailing(function)
          || replica.number() > number
          || copies.isNewerInMemory(replica.key(), number);
    }

    @Override
    public void repair(DigestTable.Entry replica) {
      if (copies.maySend(replica.key().object())) {
        traffic.repaired();
        repaired++;
        example = replica.key();
        feeds.outbox().addFull(replica.key());
      }
    }
  }

  public void attached(PeerIdentity identity) {
    peer = identity;
  }

  public void ownRow(FunctionRow row) {
    wantedHere = FunctionView.wantedIn(row);
  }

  /** Returns the functions that both nodes want. */
  public Set<String> compared() {
    Set<String> both = new TreeSet<>(wantedHere);
    both.retainAll(feeds.wanted());
    return both;
  }

  /**
   * Frees an unused table, and starts a round if one is due.
   *
   * @param mayStart false if there is no stream, or if a heap is full
   */
  public void tick(boolean mayStart, long nowMs) {
    if (table != null && nowMs >= Math.max(lastFrameMs, nextReadMs) + TABLE_KEPT_MS) {
      endRound();
    }
    if (nextRoundMs == Long.MIN_VALUE) {
      schedule(nowMs);
    } else if (mayStart
        && nowMs >= nextRoundMs
        && !compared().isEmpty()
        && compared().stream().allMatch(feeds::isTailing)) {
      withNewTable(nowMs, fresh -> {
        traffic.repairRound();
        isOwnRoundOpen = true;
        link.send(Reconciliation.start(fresh));
      });
    }
  }

  private void schedule(long nowMs) {
    nextRoundMs = nowMs + Math.round(intervalMs * (1 + JITTER * (2 * random.nextDouble() - 1)));
  }

  private void endRound() {
    if (repaired > 0 && peer.hasPositions()) {
      LOG.info(
          "an audit found {} CRDTs that differ on {} without a change in flight, such as {}, and repaired them. A few are normal if deleted names are used again; many point to damaged data or a bug.",
          repaired,
          peer,
          example);
    }
    repaired = 0;
    isOwnRoundOpen = false;
    table = null;
  }

  /** Takes a frame of the peer. The start of a round may also be the response to this node's start. */
  public void take(Digests frame, long nowMs) {
    if (!feeds.isPeerKnown()) {
      return;
    }
    if (table != null && (!Reconciliation.isStart(frame) || isOwnRoundOpen)) {
      respond(frame, table, nowMs);
    } else if (Reconciliation.isStart(frame)) {
      withNewTable(nowMs, fresh -> respond(frame, fresh, link.nowMs()));
    }
  }

  private void respond(Digests frame, DigestTable current, long nowMs) {
    lastFrameMs = nowMs;
    isOwnRoundOpen = false;
    reconciliation.take(frame, current).ifPresent(link::send);
  }

  private void withNewTable(long nowMs, Consumer<DigestTable> then) {
    if (isReading || nowMs < nextReadMs) {
      return;
    }
    endRound();
    schedule(nowMs);
    isReading = true;
    Set<String> functions = compared();
    covered = functions.stream().collect(Collectors.toMap(function -> function, feeds::covered));
    link.read(functions, false, fresh -> {
      isReading = false;
      table = fresh;
      lastFrameMs = link.nowMs();
      nextReadMs = lastFrameMs + PAUSE_PER_WORK * (lastFrameMs - nowMs);
      then.accept(fresh);
    });
  }
}
