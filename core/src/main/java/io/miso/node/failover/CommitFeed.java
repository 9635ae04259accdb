package io.miso.node.failover;

import io.miso.grpc.replication.v1.FeedItem;
import io.miso.grpc.replication.v1.FeedMessage;
import io.miso.grpc.replication.v1.FollowerReport;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.PeerLink;
import io.miso.node.voting.Heartbeats;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A primary's session with one follower. It sends the commits after the follower's position, or else replaces the follower's copy by a scan.
 *
 * <p>Commits continue during a scan, but not while a page is being read. A state, or its first chunk, is therefore never older than the commits before it, and the
 * commits behind it bring each replica to its exact state. They also pass between the chunks of one state; see {@link ScanPages#skipReplacedBy}.
 */
final class CommitFeed {
  static final long NO_POSITION = -1;

  /** A follower still counts as catching up during a fault of this length. */
  private static final long MAX_SETBACK_MS = 30_000;

  private enum Step {
    /** Only heartbeats are sent. */
    IDLE,
    SCANNING,
    /** A page or the scan's last commit is being read. */
    READING,
    /** All pages are sent, but some show commits that are not. */
    CLOSING_SCAN,
    TAILING,
    /** The follower needs a new session. */
    BROKEN
  }

  final PeerLink link;
  private final FailoverRole role;
  private final RecentCommits recent;
  private final MissedCommits missed;
  private final long session;
  private final FeedWindow window;
  private FollowerReport report = FollowerReport.getDefaultInstance();
  private Step step = Step.IDLE;
  private @Nullable ScanPages pages;
  private long queuedUpTo;
  private long scanEnd;

  /** A position in an earlier report is that of the erased copy. */
  private long validFromBytes;

  private long sentProbe;
  private long sentAtMs = Long.MIN_VALUE / 2;

  /** The rest that the latest message has announced. */
  private long restMs;

  private long heardAtMs;
  private long progressedAtMs;
  private long healthyAtMs;
  private boolean hasNews;
  private boolean excludesFullDisk;

  CommitFeed(FailoverRole role, PeerLink link, long session) {
    this.role = role;
    this.recent = role.copy.recent;
    this.missed = new MissedCommits(role);
    this.link = link;
    this.session = session;
    this.window = new FeedWindow(link.identity().maxFrameBytes());
    this.heardAtMs = role.time.nowMs();
    this.progressedAtMs = heardAtMs;
  }

  String name() {
    return link.identity().name();
  }

  NodeId node() {
    return link.identity().id();
  }

  FollowerReport report() {
    return report;
  }

  void take(FollowerReport next) {
    if (next.getSession() != session || next.getNumber() <= report.getNumber()) {
      return;
    }
    heardAtMs = role.time.nowMs();
    if (next.getErasureSteps() > report.getErasureSteps()
        || next.getTakenBytes() > report.getTakenBytes()
        || !next.getPosition().equals(report.getPosition())) {
      progressedAtMs = heardAtMs;
    }
    report = next;
    window.taken(next.getTakenBytes());
    if (next.getIsBroken()) {
      step = Step.BROKEN;
    }
  }

  /** Returns the last commit on the follower's disk, or {@link #NO_POSITION} unless its copy is a prefix of this node's. */
  long saved() {
    return step == Step.TAILING && report.hasPosition() && report.getTakenBytes() >= validFromBytes
        ? report.getPosition().getSequence()
        : NO_POSITION;
  }

  /** Returns the commit up to which this feed no longer needs the recent ones. */
  long queuedUpTo() {
    return isStarted() ? queuedUpTo : Long.MAX_VALUE;
  }

  boolean isOver() {
    return step == Step.BROKEN || link.isClosed();
  }

  boolean isStarted() {
    return step != Step.IDLE;
  }

  boolean isScanning() {
    return isStarted() && saved() == NO_POSITION;
  }

  /** Returns true if a scan lacks only commits that the standby has not confirmed. */
  boolean isClosingScan() {
    return step == Step.CLOSING_SCAN && fault().isEmpty();
  }

  /** Returns true if the follower receives commits, although the function must not grow there. */
  boolean isFull() {
    return report.getIsHeapFull() && isStarted() && fault().isEmpty();
  }

  /** Returns true if the follower has a current copy, and disk space for more. */
  boolean hasDiskSpace() {
    return !report.getIsDiskFull() && saved() != NO_POSITION && fault().isEmpty();
  }

  /** Sets whether a full disk is a {@link #fault}. Otherwise it only keeps the function from growing. */
  void setExcludesFullDisk(boolean excludes) {
    excludesFullDisk = excludes;
  }

  /** Returns true if the follower gets its commits from the disk. */
  boolean isFarBehind() {
    return saved() != NO_POSITION && !recent.reachesBackTo(saved());
  }

  /** Returns true if the follower has a current copy, or can be expected to get one. */
  boolean isPromising() {
    return fault().isEmpty()
        || (isStarted()
            && report.getUnfitness().isEmpty()
            && role.time.since(healthyAtMs) < MAX_SETBACK_MS);
  }

  /** Returns true if the follower never stores the function's data. */
  boolean keepsNoCopy() {
    return report.getUnfitness().equals(FailoverScope.WITNESS)
        || !link.identity().durable();
  }

  boolean canStart() {
    return step == Step.IDLE
        && report.getIsSettled()
        && (fault().isEmpty() || (isLeaving() && node().equals(role.roles().standby())))
        && (!report.hasPosition() || missed.load(report.getPosition().getSequence()));
  }

  boolean needsScan() {
    return canStart() && !(report.hasPosition() && missed.continues(report.getPosition()));
  }

  /** Ends this session. The follower gets a new one. */
  void cancel() {
    step = Step.BROKEN;
  }

  /** Has the next heartbeat sent at once. */
  void announce() {
    hasNews = true;
  }

  /** Returns why the follower cannot be the standby now, as the predicate of a sentence. */
  Optional<String> fault() {
    long timeoutMs = role.scope.timeoutMs();
    if (role.time.since(heardAtMs) > timeoutMs) {
      return Optional.of("does not answer");
    }
    if (!report.getUnfitness().isEmpty()) {
      return Optional.of(report.getUnfitness());
    }
    if (!link.identity().hasRedisPort() && role.scope.settings().redis().port().isPresent()) {
      return Optional.of("has no Redis port");
    }
    if (lacksTypes()) {
      return Optional.of("cannot store documents until it is upgraded");
    }
    if (excludesFullDisk && report.getIsDiskFull()) {
      return Optional.of("has a full disk");
    }
    // If both heaps are full, the scan continues, because clients cannot delete without a standby.
    if ((isScanning() || isFarBehind())
        && report.getIsHeapFull()
        && !role.scope.engine().isFull(role.function)) {
      return Optional.of("has a full heap or disk");
    }
    return isAwaitingDisk() && role.time.since(progressedAtMs) > timeoutMs
        ? Optional.of("does not keep up")
        : Optional.empty();
  }

  private boolean lacksTypes() {
    return !link.identity().knowsDocuments()
        && role.scope.engine().table().mayHaveDocuments(role.function);
  }

  private boolean isAwaitingDisk() {
    return !report.getIsSettled()
        || report.getTakenBytes() < window.sentBytes()
        || (saved() != NO_POSITION && saved() < queuedUpTo);
  }

  /** @param scans the result of {@link #needsScan} */
  void start(boolean scans) {
    if (scans) {
      FailoverCore.LOG.info("copying function '{}' to '{}'", role.function, name());
      step = Step.SCANNING;
      queuedUpTo = recent.head().getSequence();
      pages = new ScanPages(
          role.scope.engine().table(), role.function, role.scope.host().nowMs());
      window.add(FeedItem.newBuilder()
          .setKind(FeedItem.Kind.SCAN_START)
          .setPosition(recent.head())
          .build());
    } else {
      step = Step.TAILING;
      queuedUpTo = report.getPosition().getSequence();
      if (isFarBehind()) {
        FailoverCore.LOG.info(
            "sending '{}' the {} commits of function '{}' that it has missed",
            name(),
            recent.head().getSequence() - queuedUpTo,
            role.function);
      }
    }
  }

  /** Returns true if a candidate has waited long enough to get many commits at once, or is catching up. */
  boolean isDue(long intervalMs) {
    return role.time.since(sentAtMs) >= intervalMs
        || hasNews
        || isScanning()
        || isFarBehind()
        || (isStarted() && recent.bytesAfter(queuedUpTo) > FeedWindow.MAX_PART_BYTES);
  }

  /**
   * Sends the commits up to a sequence number, a new probe, or a heartbeat.
   *
   * @param mayRest true if the primary has nothing to do
   * @param header supplies the primary's part of a message
   */
  void send(long upTo, long probe, boolean mayRest, Supplier<FeedMessage.Builder> header) {
    if (!isAwaitingDisk()) {
      progressedAtMs = role.time.nowMs();
    }
    if (takesCommits()) {
      healthyAtMs = role.time.nowMs();
      fill(upTo);
    }
    boolean rests = mayRest && isQuiet() && heardAtMs >= sentAtMs && probe <= sentProbe;
    boolean isDue = hasNews || probe > sentProbe || role.time.nowMs() >= heartbeatDueMs(mayRest);
    hasNews = false;
    long offset = window.sentBytes();
    for (List<FeedItem> items = window.nextFrame();
        isDue || !items.isEmpty();
        items = window.nextFrame()) {
      isDue = false;
      sentProbe = Math.max(sentProbe, probe);
      noteSending(rests && items.isEmpty());
      link.send(role.roles()
          .message()
          .setFeed(header
              .get()
              .setSession(session)
              .setProbe(sentProbe)
              .setOffset(offset)
              .setRestMs((int) restMs)
              .setIsIdle(!isStarted())
              .addAllItems(items)));
      offset = window.sentBytes();
    }
  }

  /** A standby that stops still confirms the commands in progress, because it may have no replacement. */
  private boolean takesCommits() {
    return fault().isEmpty() || (step == Step.TAILING && isLeaving() && !lacksTypes());
  }

  private boolean isLeaving() {
    return fault().filter(FailoverScope.LEAVING::equals).isPresent();
  }

  /** The last part of a rest is optional, so that the heartbeats of all feeds come to share a tick. */
  private long heartbeatDueMs(boolean mayRest) {
    return sentAtMs + Heartbeats.INTERVAL_MS + (mayRest ? restMs / 2 : 0);
  }

  private void noteSending(boolean rests) {
    long nowMs = role.time.nowMs();
    // A follower only answers, so the rest is not part of its silence.
    long restedMs = Math.min(restMs, Math.max(0, nowMs - sentAtMs - Heartbeats.INTERVAL_MS));
    if (heardAtMs >= sentAtMs) {
      heardAtMs = Math.min(nowMs, heardAtMs + restedMs);
    }
    sentAtMs = nowMs;
    restMs = rests ? Heartbeats.restMs(role.scope.settings()) : 0;
  }

  /** Returns true if the follower has all that it is to get. */
  private boolean isQuiet() {
    return !isAwaitingDisk() && (!isStarted() || saved() == recent.head().getSequence());
  }

  /** See {@link FailoverState#restsUntilMs}. */
  long restsUntilMs() {
    return restMs > 0 && isQuiet() ? sentAtMs + Heartbeats.INTERVAL_MS + restMs : 0;
  }

  private void fill(long upTo) {
    if (step == Step.IDLE || step == Step.READING || step == Step.BROKEN) {
      return;
    }
    while (queuedUpTo < upTo && window.hasRoom()) {
      if (!missed.load(queuedUpTo)) {
        return;
      }
      FeedItem commit = missed.after(queuedUpTo);
      if (commit == null) {
        step = Step.BROKEN;
        return;
      }
      if (pages != null) {
        pages.skipReplacedBy(commit);
      }
      window.add(commit);
      queuedUpTo++;
    }
    if (step == Step.SCANNING && window.hasRoom()) {
      readPage(Objects.requireNonNull(pages));
    } else if (step == Step.CLOSING_SCAN && Math.min(queuedUpTo, upTo) >= scanEnd) {
      window.add(FeedItem.newBuilder().setKind(FeedItem.Kind.SCAN_END).build());
      validFromBytes = window.addedBytes();
      pages = null;
      step = Step.TAILING;
    }
  }

  private void readPage(ScanPages scan) {
    step = Step.READING;
    if (scan.isDone()) {
      // The last page may show a commit that this actor has yet to hear of.
      role.scope.whenSaved(() -> {
        scanEnd = recent.head().getSequence();
        resume(Step.CLOSING_SCAN);
      });
    } else {
      role.scope.then(role.scope.engine().scan(scan::nextPage), page -> {
        page.ifPresent(window::add);
        resume(page.isPresent() ? Step.SCANNING : Step.BROKEN);
      });
    }
  }

  private void resume(Step next) {
    if (step == Step.READING) {
      step = next;
      role.advance();
    }
  }
}
