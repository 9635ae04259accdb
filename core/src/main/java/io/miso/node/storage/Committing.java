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
 * Decides when a {@link Storage} commits: all that came while one commit was under way is in the next. Between commits it has the disk compacted. It
 * blocks while it writes, and has the disk until it stops.
 *
 * <p>Callers that wait for the disk tend to come again as soon as they are answered. If the first of them began the next commit, all others would miss it, and each
 * call would take two commits. So the next one waits until as many are back, but no longer than the last one took, nor than half of the interval.
 */
public final class Committing implements Core<Consumer<Committing>>, Storage.Committer {
  /** Where functions do not wait for it, so many commits are enough in the time that they may take. */
  private static final int COMMITS_IN_AN_INTERVAL = 5;

  /** Of a stop. A start takes several times as long to read the same copies. */
  private static final long INDEXING_MS = 1_000;

  /** After waiting for callers in vain, so many commits do not: where they do not come back at once, it costs them little. */
  private static final int IMPATIENT_COMMITS = 32;

  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Logger LOG = LoggerFactory.getLogger(Committing.class);

  private final Storage storage;
  private final Duration interval;
  private final NodeClock clock;
  private final Runner<Consumer<Committing>> runner;
  private final long gapMs;
  private long begunMs;

  /** Until when the next commit waits for those whom the last one answered. */
  private long patientUntilMicros = Long.MIN_VALUE;

  private int impatientCommits;
  private boolean failing;
  private boolean compacting;

  /** The last step of compaction failed. */
  private boolean growing;

  /** Tells that a commit is due. */
  private CompletableFuture<Void> timer = CompletableFuture.completedFuture(null);

  private Committing(
      Storage storage, Duration interval, NodeClock clock, Runner<Consumer<Committing>> runner) {
    this.storage = storage;
    this.interval = interval;
    this.clock = clock;
    this.runner = runner;
    this.gapMs = storage.isStrict() ? 0 : interval.toMillis() / COMMITS_IN_AN_INTERVAL;
    this.begunMs = clock.steadyMillis() - gapMs;
    storage.committedBy(this);
  }

  /**
   * Makes the core.
   *
   * @param interval the longest time until a change is on disk that nobody waits for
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
   * The commit begins when half of the interval is over. The other half is for disk, timers, and a processor that others share and that is away for some
   * milliseconds now and then. The interval begins now, also where another commit is under way.
   */
  @Override
  public void soon() {
    long beginMs = clock.steadyMillis() + interval.toMillis() / 2;
    runner.tell(own -> {
      if (own.timer.isDone()) {
        own.commitAfter(Math.max(own.gapMs, beginMs - own.clock.steadyMillis()));
      }
    });
  }

  @Override
  public void now() {
    runner.tell(Committing::commitNow);
  }

  private void commitNow() {
    long waitMs = begunMs + gapMs - clock.steadyMillis();
    if (failing) {
      return;
    }
    if (waitMs > 0) {
      commitAfter(waitMs);
    } else if (!waitsForMore()) {
      commit();
    }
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
    timer.cancel(false);
    timer = clock.afterMicros(until - nowMicros, () -> runner.tell(own -> own.waitedUntil(until)));
    return true;
  }

  /** Means nothing where a commit came first. */
  private void waitedUntil(long micros) {
    if (micros == patientUntilMicros) {
      commit();
      impatientCommits = IMPATIENT_COMMITS;
    }
  }

  private void commitAfter(long delayMs) {
    timer.cancel(false);
    timer = clock.after(delayMs, () -> runner.tell(Committing::commit));
  }

  private void commit() {
    write();
    if (!compacting) {
      compact();
    }
  }

  private void write() {
    timer.cancel(false);
    begunMs = clock.steadyMillis();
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
      commitAfter(RETRY.toMillis());
      return;
    }
    if (failing) {
      failing = false;
      LOG.info("this node can write to its disk again");
    }
  }

  /** One step; a commit that is due comes before the next. Also after a commit that failed: a full disk gets room by it. */
  private void compact() {
    try {
      compacting = storage.compact();
      growing = false;
    } catch (IOException e) {
      if (!growing && !failing) {
        LOG.warn("cannot compact the data files: {}", e.getMessage());
      }
      compacting = false;
      growing = true;
    }
    if (compacting) {
      runner.tell(Committing::compact);
    }
  }

  @Override
  public void stopped() {
    timer.cancel(false);
    try {
      storage.commit();
      index();
    } catch (IOException e) {
      LOG.error(
          "final commit failed ({}): the most recent changes were not saved on this node",
          e.getMessage());
    } finally {
      storage.close();
    }
  }

  private void index() {
    long endMs = clock.steadyMillis() + INDEXING_MS;
    try {
      storage.index(() -> clock.steadyMillis() < endMs);
    } catch (IOException e) {
      LOG.warn(
          "cannot finish writing the index ({}): the next start will be slower", e.getMessage());
    }
  }
}
