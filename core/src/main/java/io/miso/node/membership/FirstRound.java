package io.miso.node.membership;

import io.miso.node.identity.NodeId;
import io.miso.node.identity.StartupPace;
import io.miso.node.settings.NodeSettings.Seed;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The first discovery round. It ends when every discovery method has run once, and every address
 * found or introduced has either failed or led to a node whose membership record has arrived. A restarted node that has met all its former peers does not wait for the methods. The first
 * operations wait for the round, so its owner bounds it with a timeout. Only the owner's thread modifies
 * it.
 */
public final class FirstRound {
  private static final CompletionStage<Void> AT_ONCE = CompletableFuture.completedFuture(null);

  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private final CompletableFuture<Void> serving = new CompletableFuture<>();
  private final Set<Seed> unsettled = new HashSet<>();
  private final Set<NodeId> unmetFormerPeers = new HashSet<>();
  private boolean hasMetFormerPeers;
  private boolean awaitsParent;
  private int looks;
  private volatile boolean isInconclusive;
  private volatile boolean awaitsRedials;
  private Set<String> upToDate = Set.of();
  private StartupPace pace = StartupPace.NORMAL;
  private boolean followsHandover;
  private boolean followsIdChange;

  /** Returns the round of a running node that has taken a new id. */
  public static FirstRound afterIdChange() {
    FirstRound round = new FirstRound();
    round.followsIdChange = true;
    return round;
  }

  boolean followsIdChange() {
    return followsIdChange;
  }

  /** Returns a stage that completes when the round ends. It never fails. */
  public CompletionStage<Void> over() {
    return over.minimalCompletionStage();
  }

  /**
   * Returns a stage that completes when the node can accept clients: immediately if it took over
   * up-to-date functions.
   */
  public CompletionStage<Void> ready() {
    return upToDate.isEmpty() ? serving.minimalCompletionStage() : AT_ONCE;
  }

  /**
   * Returns a stage that completes when operations on a function may start: immediately if the
   * function is up to date.
   */
  public CompletionStage<Void> overFor(String function) {
    return serving.isDone() || upToDate.contains(function)
        ? AT_ONCE
        : serving.minimalCompletionStage();
  }

  /**
   * Marks functions as up to date, because another process served them here until just now and
   * received all changes. Must be called before any caller waits.
   */
  public void areUpToDate(Set<String> functions) {
    upToDate = Set.copyOf(functions);
    followsHandover = true;
  }

  /** Must be called before the node's actors start. */
  public void setPace(StartupPace pace) {
    this.pace = pace;
  }

  public StartupPace pace() {
    return pace;
  }

  /** Returns a timeout of peer discovery, which a slow start extends during this round. */
  Duration timeout(Duration configured) {
    return isOver() ? configured : pace.extend(configured);
  }

  void forgetHandover() {
    followsHandover = false;
  }

  /** Returns true if this node has recently taken over its data directory. */
  boolean followsHandover() {
    return followsHandover;
  }

  public boolean isOver() {
    return over.isDone();
  }

  public void expectLooks(int count) {
    looks = count;
    check();
  }

  void expectAnotherLook() {
    looks++;
  }

  /** Must precede {@link #expectLooks}. */
  void expectParent() {
    awaitsParent = true;
  }

  void parentSettled() {
    awaitsParent = false;
    check();
  }

  /** Notes that this node may be the seed of peers that it cannot find itself. Must precede {@link #expectLooks}. */
  void expectRedials() {
    awaitsRedials = true;
  }

  void expectFormerPeer(NodeId peer) {
    unmetFormerPeers.add(peer);
  }

  /** Notes that a peer's membership record has arrived. */
  void met(NodeId peer) {
    hasMetFormerPeers |= unmetFormerPeers.remove(peer) && unmetFormerPeers.isEmpty();
    awaitsRedials = false;
    check();
  }

  public void looked() {
    looks--;
    check();
  }

  void dialling(Seed address) {
    if (!serving.isDone() && (looks > 0 || awaitsParent)) {
      unsettled.add(address);
    }
  }

  void settled(Seed address) {
    if (unsettled.remove(address)) {
      check();
    }
  }

  /** Returns true if a lookup has failed or an address has not responded in time, so that the round may have missed a running node. Thread-safe. */
  public boolean isInconclusive() {
    return isInconclusive;
  }

  /** Returns true until a peer that keeps dialling this node's address has connected, or has had time to. Operations wait for them, but the round itself does not. Thread-safe. */
  public boolean awaitsRedials() {
    return awaitsRedials;
  }

  void redialsAreOver() {
    awaitsRedials = false;
    check();
  }

  void noteUnanswered() {
    if (!isOver()) {
      isInconclusive = true;
    }
  }

  public void timeOut() {
    noteUnanswered();
    end(true);
  }

  private void check() {
    if (isOver() || ((looks <= 0 || hasMetFormerPeers) && !awaitsParent && unsettled.isEmpty())) {
      end(unsettled.isEmpty() && !awaitsRedials);
    }
  }

  /** Completes {@code serving} first, so that an operation that a callback of {@code over} starts does not wait. */
  private void end(boolean mayServe) {
    if (mayServe) {
      serving.complete(null);
    }
    over.complete(null);
  }
}
