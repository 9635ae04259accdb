package io.miso.node.storage;

import io.miso.node.identity.NodeClock;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a {@link Storage} commits, and runs its maintenance between commits. It blocks while it writes, and closes the storage when it stops.
 *
 * <p>Callers that wait for the disk tend to call again as soon as they get their response. If the first of them started the next commit, all others would miss it, and each
 * call would take two commits. The next commit therefore waits until as many callers are back, but no longer than the last commit took or half of the interval.
 */
public final class Committing implements Core<Consumer<Committing>>, Storage.Committer {
  /** In mode {@code async}, the average number of commits per interval is at most this. As many may follow each other at once, so that a sync need not wait. */
  private static final int COMMITS_IN_AN_INTERVAL = 5;

  /** Long enough to reach the commit for the next shipment to near peers. */
  private static final long MAX_SHARING_GAP_MS = 25;

  /** How long a stop writes checkpoints. The next start replays the rest of the journal. */
  private static final long DRAIN_MS = 1_000;

  /** After waiting for callers in vain, this many commits do not wait. */
  private static final int IMPATIENT_COMMITS = 32;

  /** A burst ends after this long without a range of a scan or a sign of a bulk load. */
  private static final Duration BURST_PAUSE = Duration.ofSeconds(2);

  /** A load has ended if the journal gets fewer records in one {@link #BURST_PAUSE}. */
  private static final int QUIET_RECORDS = 1_000;

  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Logger LOG = LoggerFactory.getLogger(Committing.class);

  private final Storage storage;
  private final Duration interval;
  private final NodeClock clock;
  private final Runner<Consumer<Committing>> runner;
  private final long gapMs;
  private final CommitAlarm alarm;
  private final BurstDetector bursts = new BurstDetector();
  private volatile long begunMs;

  /** When the commits with changes would have ended, if each had taken one gap. At most one interval ahead. */
  private long budgetSpentUntilMs;

  /** Until when the next commit waits for the callers of the last one. */
  private long patientUntilMicros = Long.MIN_VALUE;

  private int impatientCommits;
  private volatile boolean failing;
  private boolean awaitsEndOfLoad;
  private boolean maintaining;
  private boolean maintenanceFailing;

  /** Ends the wait for callers. */
  private CompletableFuture<Void> patience = CompletableFuture.completedFuture(null);

  private Committing(
      Storage storage, Duration interval, NodeClock clock, Runner<Consumer<Committing>> runner) {
    this.storage = storage;
    this.interval = interval;
    this.clock = clock;
    this.runner = runner;
    this.alarm = new CommitAlarm(clock, () -> runner.tell(Committing::commitIfDue));
    this.gapMs = storage.isStrict() ? 0 : interval.toMillis() / COMMITS_IN_AN_INTERVAL;
    this.begunMs = clock.steadyMillis() - gapMs;
    this.budgetSpentUntilMs = begunMs;
    storage.committedBy(this);
  }

  /**
   * Returns the factory of the core.
   *
   * @param interval the longest time until a change is on disk
   */
  public static Function<Runner<Consumer<Committing>>, Core<Consumer<Committing>>> of(
      Storage storage, Duration interval, NodeClock clock) {
    return runner -> new Committing(storage, interval, clock, runner);
  }

  @Override
  public void handle(Consumer<Committing> message) {
    message.accept(this);
  }

  /**
   * Starts the commit after half of the interval, which begins now even if another commit is running. The other half is for the disk and for late timers.
   */
  @Override
  public void soon() {
    if (!failing) {
      alarm.setAtLatest(clock.steadyMillis() + interval.toMillis() / 2);
    }
  }

  @Override
  public void now() {
    runner.tell(own -> own.commitFrom(own.budgetAvailableMs()));
  }

  @Override
  public void shortly() {
    long sharingGapMs = Math.max(gapMs, Math.min(MAX_SHARING_GAP_MS, interval.toMillis() / 2));
    commitAfterGap(sharingGapMs);
  }

  @Override
  public void every(Duration shorter) {
    if (shorter.toMillis() < gapMs) {
      commitAfterGap(shorter.toMillis());
    }
  }

  /** Wakes the thread that commits only if it has work now. Thread-safe. */
  private void commitAfterGap(long minGapMs) {
    if (!postpones(begunMs + minGapMs)) {
      runner.tell(own -> own.commitFrom(own.begunMs + minGapMs));
    }
  }

  @Override
  public void expectBurst() {
    runner.tell(Committing::continueBurst);
  }

  private void continueBurst() {
    storage.setBurst(true);
    runner.tellAfter("burst", BURST_PAUSE, Committing::endBurst);
  }

  private void endBurst() {
    storage.setBurst(false);
    startMaintenance();
  }

  @Override
  public void maintain() {
    runner.tell(Committing::startMaintenance);
  }

  @Override
  public void execute(Runnable task) {
    runner.tell(own -> task.run());
  }

  private long budgetAvailableMs() {
    return budgetSpentUntilMs - (COMMITS_IN_AN_INTERVAL - 1) * gapMs;
  }

  private void spendBudget() {
    long spentMs = Math.max(budgetSpentUntilMs, begunMs) + gapMs;
    budgetSpentUntilMs = Math.min(spentMs, begunMs + COMMITS_IN_AN_INTERVAL * gapMs);
  }

  private void commitFrom(long earliestMs) {
    if (!failing && !postpones(earliestMs) && !waitsForMore()) {
      commit();
    }
  }

  /** Returns true if the commit is left to the alarm, which limits writes to the disk. A commit without changes only releases its waiters. Thread-safe. */
  private boolean postpones(long earliestMs) {
    boolean waits = !failing && earliestMs > clock.steadyMillis() && storage.hasChanges();
    if (waits) {
      alarm.setAtLatest(earliestMs);
    }
    return waits;
  }

  private boolean waitsForMore() {
    if (impatientCommits > 0 || !storage.expectsMore()) {
      return false;
    }
    long nowMicros = clock.steadyMicros();
    if (nowMicros >= patientUntilMicros) {
      return false;
    }
    long until = patientUntilMicros;
    endPatience();
    patience =
        clock.afterMicros(until - nowMicros, () -> runner.tell(own -> own.waitedUntil(until)));
    return true;
  }

  /** Does nothing if a commit came first. */
  private void waitedUntil(long micros) {
    if (micros == patientUntilMicros) {
      commit();
      impatientCommits = IMPATIENT_COMMITS;
    }
  }

  /** Cancelling the future would create an exception with a stack trace for each commit. */
  private void endPatience() {
    patience.complete(null);
  }

  /** Does nothing if another commit has begun since the alarm rang. */
  private void commitIfDue() {
    if (alarm.hasRung()) {
      commit();
    }
  }

  private void commit() {
    int before = storage.dirtyReplicas();
    write();
    if (bursts.committed(storage.dirtyReplicas() - before, begunMs)) {
      continueBurst();
    }
    awaitEndOfLoad();
    startMaintenance();
  }

  /** Checkpoints a load once the node is quiet. Nothing else would shorten the journal then, and a start after a crash would replay all of it. */
  private void awaitEndOfLoad() {
    if (!awaitsEndOfLoad && storage.journalHoldsLoad()) {
      awaitsEndOfLoad = true;
      long records = storage.journal().appendedRecords();
      runner.tellAfter("load", BURST_PAUSE, own -> own.shortenIfQuietSince(records));
    }
  }

  private void shortenIfQuietSince(long records) {
    awaitsEndOfLoad = false;
    if (storage.journal().appendedRecords() - records < QUIET_RECORDS
        && storage.journalHoldsLoad()) {
      storage.shortenJournal();
    }
    awaitEndOfLoad();
  }

  private void startMaintenance() {
    if (!maintaining) {
      maintainStep();
    }
  }

  private void write() {
    alarm.clear();
    endPatience();
    begunMs = clock.steadyMillis();
    if (storage.hasChanges()) {
      spendBudget();
    }
    long begunMicros = clock.steadyMicros();
    patientUntilMicros = Long.MIN_VALUE;
    impatientCommits = Math.max(0, impatientCommits - 1);
    try {
      storage.commit(clock::steadyMillis);
      long endMicros = clock.steadyMicros();
      patientUntilMicros =
          endMicros + Math.min(endMicros - begunMicros, interval.toNanos() / 2_000);
    } catch (IOException e) {
      if (!failing) {
        LOG.error(
            "this node cannot write to its disk ({}). Rejecting writes and pausing outgoing replication; retrying every second.",
            e.getMessage());
      }
      failing = true;
      alarm.clear();
      alarm.setAtLatest(clock.steadyMillis() + RETRY.toMillis());
      return;
    }
    if (failing) {
      failing = false;
      // Covers the changes that were made during this commit.
      soon();
      LOG.info("this node can write to its disk again");
    }
  }

  /** Takes one step; a commit that is due comes before the next. It also follows a failed commit, because it may free disk space. */
  private void maintainStep() {
    try {
      maintaining = storage.maintain();
      maintenanceFailing = false;
    } catch (IOException e) {
      if (!maintenanceFailing && !failing) {
        LOG.warn("cannot write checkpoints or free disk space: {}", e.getMessage());
      }
      maintaining = false;
      maintenanceFailing = true;
    }
    if (maintaining) {
      runner.tell(Committing::maintainStep);
    }
  }

  @Override
  public void stopped() {
    alarm.stop();
    endPatience();
    storage.markStopped();
    try {
      storage.commit(clock::steadyMillis);
      drain();
    } catch (IOException e) {
      LOG.error(
          "final commit failed ({}): the most recent changes were not saved on this node",
          e.getMessage());
    } finally {
      storage.close();
    }
  }

  private void drain() {
    long endMs = clock.steadyMillis() + DRAIN_MS;
    try {
      storage.drain(() -> clock.steadyMillis() < endMs);
    } catch (IOException e) {
      LOG.warn(
          "cannot write the final checkpoints ({}): the next start will be slower", e.getMessage());
    }
  }
}
