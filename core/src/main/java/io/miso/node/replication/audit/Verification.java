package io.miso.node.replication.audit;

import static java.util.Objects.requireNonNull;

import io.miso.grpc.node.v1.PeerComparison;
import io.miso.grpc.node.v1.PeerComparison.Result;
import io.miso.grpc.replication.v1.DigestRange;
import io.miso.grpc.replication.v1.Digests;
import io.miso.grpc.replication.v1.VerifyStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.position.Feeds;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares this node's data with one peer's, and repairs the differences. Every request has a response, and no range is dropped. Both nodes deliver
 * their changes before either reads its table, so that only later ones count as in flight. They do so again afterwards, because a deleted replica has no entry that could be marked as changing.
 * An evicted replica can vanish from a table even later, so they deliver a third time before they report one as missing. Pure.
 */
public final class Verification {
  /** A replica that expires this soon may have expired by the peer's clock. */
  private static final long CLOCK_MARGIN_MS = 60_000;

  /** The pause after a comparison is this many times as long as its computation, however often the peer starts a round. */
  private static final int PAUSE_PER_WORK = 10;

  /** Only a faulty peer causes a longer queue. */
  private static final int MAX_QUEUED = 40;

  /** The rest of the conversation with the peer. */
  public interface Link {
    void send(Digests frame);

    /** Returns the functions that both nodes want. */
    Set<String> shared();

    /** Reads a table on another thread, and passes it on in a later message of the peer's actor. */
    void read(Set<String> functions, Consumer<DigestTable> then);

    /** Returns the time by the steady clock. */
    long nowMs();
    /** Returns why the two nodes cannot compare anything now. */
    Optional<Result> obstacle();

    /** Sends what is in the outbox. */
    void ship();

    /** Returns the number of peers that receive a function's deltas. */
    int receivers(String function);

    /** Returns the time in milliseconds since the epoch, or 0 if it is unknown. */
    long timeMs();
  }

  private final Feeds feeds;
  private final Copies copies;
  private final PeerTraffic traffic;
  private final Link link;
  private @Nullable Own own;
  private @Nullable Served served;
  private long lastId;
  private long rounds;
  private int reads;
  private long pausedUntilMs = Long.MIN_VALUE;

  public Verification(Feeds feeds, Copies copies, PeerTraffic traffic, Link link) {

    this.feeds = feeds;
    this.copies = copies;
    this.traffic = traffic;
    this.link = link;
  }

  /**
   * Starts a round.
   *
   * @param function empty for all functions
   * @param over receives the result, without the node
   */
  public void start(String function, long deadlineMs, Consumer<PeerComparison> over) {
    proceed();
    Set<String> functions = new TreeSet<>(link.shared());
    functions.removeIf(each -> !function.isEmpty() && !function.equals(each));
    Own round = new Own(functions, deadlineMs, over);
    Optional<Result> refusal = own == null ? round.refusal() : Optional.of(Result.BUSY);
    if (refusal.isPresent()) {
      over.accept(PeerComparison.newBuilder().setResult(refusal.get()).build());
      return;
    }
    own = round;
    rounds++;
    traffic.repairRound();
    int timeoutMs = (int) (deadlineMs - link.nowMs());
    round.send(
        List.of(), VerifyStep.newBuilder().addAllFunctions(functions).setTimeoutMs(timeoutMs));
    proceed();
  }

  /** Returns the number of rounds that either node has started. */
  long rounds() {
    return rounds;
  }

  /** Takes a frame of a round. Call {@link #proceed} afterwards. */
  public void take(Digests frame) {
    VerifyStep step = frame.getVerify();
    if (step.getFunctionsCount() > 0) {
      if (served != null) {
        served.close();
      }
      rounds++;
      served = new Served(step);
      served.refusal().ifPresent(served::end);
      return;
    }
    Round round = step.hasFound() ? own : served;
    if (round != null && round.id == step.getRound() && round.steps.size() < MAX_QUEUED) {
      round.take(frame);
    }
  }

  /** Does what has become possible, and ends the rounds that cannot continue. */
  public void proceed() {
    if (own != null) {
      own.proceed();
    }
    if (served != null) {
      served.proceed();
    }
  }

  /** Returns true if neither node has started a round. */
  public boolean isIdle() {
    return own == null && served == null;
  }

  public void streamEnded() {
    if (own != null) {
      own.report(Result.OFFLINE);
    }
    if (served != null) {
      served.close();
    }
  }

  /** This node's part in one round: a queue of steps. A step runs when no wait is open. */
  private abstract class Round implements Reconciliation.View {
    final long id;
    final Deque<Runnable> steps = new ArrayDeque<>();
    final Findings found;
    private final Set<String> functions;
    private final long deadlineMs;
    private final Map<String, Long> covered = new HashMap<>();
    private final Set<CrdtKey> repaired = new HashSet<>();
    private final Consumer<Boolean> waitEnded = this::waitEnded;
    private @Nullable DigestTable table;
    private int waits;
    private boolean isInterrupted;

    /** True once the peer has delivered its changes. */
    boolean isPeerReady;

    Round(long id, Set<String> functions, long deadlineMs, Findings found) {
      this.id = id;
      this.found = found;
      this.functions = functions;
      this.deadlineMs = deadlineMs;
      steps.add(this::deliver);
      steps.add(() -> functions.forEach(each -> covered.put(each, feeds.covered(each))));
    }

    abstract void take(Digests frame);

    /** Ends the round, and tells the peer. */
    abstract void end(Result result);

    void close() {
      steps.clear();
      feeds.stopWaiting(waitEnded);
      countRepairs(found.confirm(key -> false));
    }

    /** Call this when the peer has delivered all deletions that its table has shown. */
    void confirm() {
      long sinceMs = link.nowMs();
      countRepairs(found.confirm(this::hasChanged));
      pauseForWork(sinceMs);
    }

    private void countRepairs(List<CrdtKey> keys) {
      keys.stream().filter(copies::maySend).forEach(key -> traffic.repaired());
    }

    private Optional<Result> obstacle() {
      if (link.nowMs() >= deadlineMs) {
        return Optional.of(Result.TIMEOUT);
      }
      return link.obstacle()
          .or(() -> when(!functions.stream().allMatch(feeds::isTailing), Result.SCANNING));
    }

    Optional<Result> refusal() {
      return obstacle()
          .or(() -> when(functions.isEmpty(), Result.NOT_SHARED))
          .or(() -> when(!link.shared().containsAll(functions), Result.SCANNING))
          .or(() -> when(reads > 0 || link.nowMs() < pausedUntilMs, Result.BUSY));
    }

    void proceed() {
      obstacle().or(() -> when(isInterrupted, Result.INCOMPLETE)).ifPresent(this::end);
      while (waits == 0 && !isInterrupted && !steps.isEmpty()) {
        steps.remove().run();
      }
    }

    private void waitEnded(boolean succeeded) {
      waits--;
      isInterrupted |= !succeeded;
    }

    void deliver() {
      waits += functions.size();
      functions.forEach(function -> feeds.whenDelivered(function, waitEnded, link.nowMs()));
    }

    void read() {
      long sinceMs = link.nowMs();
      waits++;
      reads++;
      link.read(functions, fresh -> {
        waits--;
        reads--;
        table = fresh;
        pauseForWork(sinceMs);
        Verification.this.proceed();
      });
    }

    /** Each of the other peers may cause the same work. */
    private void pauseForWork(long sinceMs) {
      long nowMs = link.nowMs();
      int peers = functions.stream().mapToInt(link::receivers).max().orElse(1);
      pausedUntilMs = Math.max(pausedUntilMs, nowMs) + (nowMs - sinceMs) * PAUSE_PER_WORK * peers;
    }

    DigestTable table() {
      return requireNonNull(table);
    }

    /** Compares ranges of the peer. The steps that follow wait until it has the repairs. */
    Compared compare(List<DigestRange> ranges) {
      long sinceMs = link.nowMs();
      Reconciliation one = Reconciliation.ofOneFrame(this);
      repaired.clear();
      Optional<Digests> answer =
          one.take(Digests.newBuilder().addAllRanges(ranges).build(), table());
      pauseForWork(sinceMs);
      if (!repaired.isEmpty()) {
        waits++;
        feeds.outbox().whenAcknowledged(repaired::contains, waitEnded);
        link.ship();
      }
      return new Compared(
          answer.map(Digests::getRangesList).orElse(List.of()), one.skipped(), one.isCut());
    }

    void send(List<DigestRange> ranges, VerifyStep.Builder step) {
      link.send(
          Digests.newBuilder().addAllRanges(ranges).setVerify(step.setRound(id)).build());
    }

    @Override
    public boolean isChanging(DigestTable.Entry replica) {
      return hasChanged(replica.key());
    }

    private boolean hasChanged(CrdtKey key) {
      return table().hasChanged(key, requireNonNull(covered.get(key.object().function())));
    }

    @Override
    public boolean mayHaveExpired(DigestTable.Entry replica) {
      return table().mayBeEmptyAt(replica.key(), link.timeMs() + CLOCK_MARGIN_MS);
    }

    @Override
    public void found(DigestTable.Entry replica, Reconciliation.Difference difference) {
      found.add(replica.key(), difference);
    }

    @Override
    public long timeMs() {
      return link.timeMs();
    }

    @Override
    public void repair(DigestTable.Entry replica, Reconciliation.Difference difference) {
      if (copies.maySend(replica.key())) {
        if (difference != Reconciliation.Difference.METADATA
            && !found.isUnconfirmed(replica.key())) {
          traffic.repaired();
        }
        repaired.add(replica.key());
        feeds.outbox().addFull(replica.key());
      }
    }
  }

  /** See {@link Reconciliation#skipped} and {@link Reconciliation#isCut}. */
  private record Compared(List<DigestRange> answer, int skipped, boolean isCut) {}

  private static Optional<Result> when(boolean condition, Result result) {
    return condition ? Optional.of(result) : Optional.empty();
  }

  /** A round that this node has started. */
  private final class Own extends Round {
    private final Consumer<PeerComparison> over;

    /** The ranges that either node has skipped. The latest come first, which keeps it short. */
    private final Deque<Runnable> postponed = new ArrayDeque<>();

    private List<DigestRange> asked = List.of();
    private PeerComparison theirs = PeerComparison.getDefaultInstance();
    private boolean isConfirming;

    Own(Set<String> functions, long deadlineMs, Consumer<PeerComparison> over) {
      super(++lastId, functions, deadlineMs, new Findings(key -> true));
      this.over = over;
    }

    @Override
    void take(Digests frame) {
      theirs = frame.getVerify().getFound();
      switch (theirs.getResult()) {
        case RESULT_UNSPECIFIED -> {
          steps.addAll(
              isPeerReady
                  ? List.of(() -> answered(frame))
                  : List.of(() -> ask(List.of()), this::read, this::deliver));
          isPeerReady = true;
        }
        case OFFLINE, SCANNING, FULL, BUSY, TIMEOUT -> report(theirs.getResult());
        default -> report(Result.INCOMPLETE);
      }
    }

    private void answered(Digests frame) {
      postpone(asked, frame.getVerify().getSkipped(), this::ask);
      if (postponed.size() > MAX_QUEUED) {
        end(Result.INCOMPLETE);
      } else if (frame.getRangesCount() > 0) {
        answer(frame.getRangesList());
      } else if (!postponed.isEmpty()) {
        postponed.pop().run();
      } else if (!isConfirming
          && (found.hasUnconfirmed() || frame.getVerify().getHasUnconfirmed())) {
        isConfirming = true;
        deliver();
        steps.addFirst(() -> send(List.of(), VerifyStep.newBuilder().setConfirms(true)));
      } else {
        confirm();
        end(
            found.totals().getDiffering() + theirs.getDiffering() == 0
                ? Result.EQUAL
                : Result.REPAIRED);
      }
    }

    private void postpone(List<DigestRange> all, int last, Consumer<List<DigestRange>> action) {
      if (last > 0) {
        List<DigestRange> rest =
            List.copyOf(all.subList(Math.max(0, all.size() - last), all.size()));
        postponed.push(() -> action.accept(rest));
      }
    }

    private void answer(List<DigestRange> ranges) {
      Compared compared = compare(ranges);
      postpone(ranges, compared.skipped(), this::answer);
      steps.addFirst(
          compared.isCut() ? () -> end(Result.INCOMPLETE) : () -> ask(compared.answer()));
    }

    private void ask(List<DigestRange> ranges) {
      asked = ranges;
      send(ranges, VerifyStep.newBuilder());
    }

    @Override
    void end(Result result) {
      report(result);
      send(List.of(), VerifyStep.newBuilder().setEnds(true));
    }

    void report(Result result) {
      close();
      own = null;
      PeerComparison.Builder mine = found.totals();
      over.accept(PeerComparison.newBuilder()
          .setResult(result)
          .setDiffering(mine.getDiffering() + theirs.getDiffering())
          .setChanging(mine.getChanging() + theirs.getChanging())
          .setExample(mine.getExample().isEmpty() ? theirs.getExample() : mine.getExample())
          .build());
    }
  }

  /** A round that the peer has started. */
  private final class Served extends Round {
    Served(VerifyStep first) {
      super(
          first.getRound(),
          new TreeSet<>(first.getFunctionsList()),
          link.nowMs() + Math.min(first.getTimeoutMs(), SyncResult.LONGEST_WAIT.toMillis()),
          new Findings(copies::maySend));
      steps.add(() -> respond(List.of(), 0));
    }

    @Override
    void take(Digests frame) {
      if (frame.getVerify().getEnds()) {
        close();
      } else if (isPeerReady && frame.getVerify().getConfirms()) {
        steps.addAll(List.of(this::confirm, this::deliver, () -> respond(List.of(), 0)));
      } else if (isPeerReady) {
        steps.add(() -> answer(frame.getRangesList()));
      } else {
        isPeerReady = true;
        steps.addAll(List.of(
            this::read,
            this::deliver,
            () -> respond(Reconciliation.start(table()).getRangesList(), 0)));
      }
    }

    private void answer(List<DigestRange> ranges) {
      Compared compared = compare(ranges);
      steps.addFirst(
          compared.isCut()
              ? () -> end(Result.INCOMPLETE)
              : () -> respond(compared.answer(), compared.skipped()));
    }

    private void respond(List<DigestRange> ranges, int skipped) {
      send(
          ranges,
          VerifyStep.newBuilder()
              .setFound(found.totals())
              .setHasUnconfirmed(found.hasUnconfirmed())
              .setSkipped(skipped));
    }

    @Override
    void end(Result result) {
      close();
      send(List.of(), VerifyStep.newBuilder().setFound(found.totals().setResult(result)));
    }

    @Override
    void close() {
      super.close();
      served = null;
    }
  }
}
