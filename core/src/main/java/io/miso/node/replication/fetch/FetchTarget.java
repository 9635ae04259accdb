package io.miso.node.replication.fetch;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One peer as the event loops see it: whether to ask it, and the queue of its questions. {@link PeerFetches} maintains it. Thread-safe. */
public final class FetchTarget {
  /** The functions on which this node has caught up with the peer. */
  final Set<String> caughtUp = ConcurrentHashMap.newKeySet();

  /** See {@link PeerRestarts}. */
  final Set<String> caughtUpBeforeRestart = ConcurrentHashMap.newKeySet();

  /** The wanted functions of which a scan has arrived only in part. They outlast the stream. */
  final Set<String> unfinishedScans = ConcurrentHashMap.newKeySet();

  volatile boolean connected;

  /** True if the peer belongs to another site. It is then never near. */
  volatile boolean isAcrossUplink;

  /** True if the failure detector suspected the peer at the last heartbeat. */
  volatile boolean suspected;

  /** True while the peer cannot write to its disk, which stops its scans. */
  volatile boolean cannotSave;

  volatile boolean near = true;

  /** True from a missed deadline until the peer's next answer. */
  volatile boolean silent;

  private volatile boolean owesReceipt;

  private final Queue<Question> submitted = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private final Runnable wake;

  /** @param wake has the peer's actor call {@link PeerFetches#flush} */
  FetchTarget(Runnable wake) {
    this.wake = wake;
  }

  /** Returns true if a fetch in mode {@code near} asks the peer. */
  public boolean isNearAndResponsive() {
    return near && !silent;
  }

  public boolean isNearAndConnected() {
    return near && isReachable();
  }

  /** Returns true if the peer has a stream, and the failure detector does not suspect it. */
  public boolean isReachable() {
    return connected && !suspected;
  }

  /** Returns true from a write's missed deadline until the peer acknowledges that write, or has a new stream. */
  public boolean owesReceipt() {
    return owesReceipt;
  }

  public void setOwesReceipt(boolean owes) {
    owesReceipt = owes;
  }

  public boolean isCaughtUp(String function) {
    return caughtUp.contains(function);
  }

  /** Queues a question, which is sent at the next {@link #flush}. */
  public void add(Question question) {
    submitted.add(question);
  }

  /** Has the peer's actor send the queued questions. */
  void flush() {
    if (!woken.get() && !woken.getAndSet(true)) {
      wake.run();
    }
  }

  /** Makes the next question wake the actor again. Call this before polling. */
  void rearm() {
    woken.set(false);
  }

  @Nullable
  Question poll() {
    return submitted.poll();
  }

  void missedDeadline() {
    silent = true;
  }
}
