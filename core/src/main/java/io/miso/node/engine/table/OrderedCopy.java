package io.miso.node.engine.table;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.miso.grpc.replication.v1.CommitPosition;
import io.miso.grpc.replication.v1.FeedItem;
import io.miso.grpc.replication.v1.StoredCopy;
import io.miso.node.engine.heap.Shortage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The position of one function's replicas in the order of its primary's commits (docs/adr/0050-failover.md). Storage writes it atomically with them. Thread-safe.
 *
 * <p>While the copy is <i>frozen</i>, the engine changes its replicas only by a replay. While it is <i>recording</i>, each commit that changes a replica advances the
 * position. An unfrozen copy is always recording, so two complete copies at one position are equal.
 */
public final class OrderedCopy {
  /**
   * The term of a primary.
   *
   * @param sink receives each commit once it is on disk, on the thread that commits
   * @param broken runs instead if a commit cannot be encoded for the followers. The copy is then incomplete, and the term must end without a further reply.
   */
  public record Recording(long term, Consumer<FeedItem> sink, Runnable broken) {}

  private final Runnable changed;
  private final Runnable releaseChanged;
  private final AtomicReference<StoredCopy> state;
  private final AtomicReference<CompletableFuture<?>> lastReplay =
      new AtomicReference<>(CompletableFuture.completedFuture(true));
  private volatile @Nullable Recording recording;
  private volatile boolean isFrozen = true;
  private volatile boolean isFollowerFull;
  private volatile boolean canLeaveFullDisk;
  private volatile long discardable;
  private volatile boolean isLogWorthTrimming;

  @GuardedBy("this")
  private final List<FeedItem> applied = new ArrayList<>();

  OrderedCopy(StoredCopy initial, Runnable changed, Runnable releaseChanged) {
    this.state = new AtomicReference<>(initial);
    this.changed = changed;
    this.releaseChanged = releaseChanged;
  }

  /** Returns the latest state, which may not be on disk yet. */
  public StoredCopy state() {
    return requireNonNull(state.get());
  }

  /** Changes the state. Call this within {@link Durability#atOnce}, which orders it with the changes of the replicas. */
  public void update(UnaryOperator<StoredCopy.Builder> change) {
    boolean wasReleased = state().getIsReleased();
    state.updateAndGet(before -> change.apply(before.toBuilder()).build());
    changed.run();
    if (state().getIsReleased() != wasReleased) {
      releaseChanged.run();
    }
  }

  /** Lets the engine change the replicas. All earlier changes must be on disk. Call this within {@link Durability#atOnce}, or a commit that is closing could miss the term. */
  public void startRecording(Recording term) {
    assert state().getIsComplete() && state().getStagedCount() == 0 : "a partial copy is served";
    recording = term;
    isFrozen = false;
  }

  public void freeze() {
    isFrozen = true;
  }

  /** Ends the term. All changes that began before {@link #freeze} must be on disk. */
  public void stopRecording() {
    assert isFrozen : "a change would not advance the position";
    recording = null;
    isFollowerFull = false;
    canLeaveFullDisk = false;
  }

  public @Nullable Recording recording() {
    return recording;
  }

  /** Advances the position, because storage has written a recorded commit. */
  public void advanceTo(CommitPosition position) {
    state.updateAndGet(before -> before.toBuilder().setPosition(position).build());
  }

  /** Adds a follower's commits to its log. Call this in the same {@link Durability#atOnce} that advances the position. */
  public synchronized void addApplied(List<FeedItem> commits) {
    applied.addAll(commits);
  }

  /** Returns the applied commits that storage has yet to log. */
  public synchronized List<FeedItem> takeApplied() {
    List<FeedItem> taken = List.copyOf(applied);
    applied.clear();
    return taken;
  }

  /** Lets storage delete the logged commits up to a sequence number. */
  public void setDiscardable(long sequence) {
    boolean hasRisen = sequence > discardable;
    discardable = sequence;
    if (hasRisen && isLogWorthTrimming) {
      changed.run();
    }
  }

  public long discardable() {
    return discardable;
  }

  /** Notes whether discardable commits justify a local commit of their own. */
  public void setLogWorthTrimming(boolean isWorthwhile) {
    isLogWorthTrimming = isWorthwhile;
  }

  /** Starts a replay after the previous one, which an actor of the node's previous id may have started. */
  public void enqueueReplay(CompletableFuture<?> end, Runnable start) {
    var unused = requireNonNull(lastReplay.getAndSet(end)).thenRun(start);
  }

  boolean isFrozen() {
    return isFrozen;
  }

  /** Notes whether the heap of a node that receives the commits is full. */
  public void setFollowerFull(boolean isFull) {
    isFollowerFull = isFull;
  }

  /** Notes whether the primary would move away if this node's disk became nearly full. Writes then continue until it has moved. */
  public void setCanLeaveFullDisk(boolean canLeave) {
    canLeaveFullDisk = canLeave;
  }

  @Nullable
  Shortage shortage(@Nullable Shortage own) {
    if (own != null && !(own == Shortage.DISK && canLeaveFullDisk)) {
      return own;
    }
    return isFollowerFull ? Shortage.FOLLOWER : null;
  }
}
