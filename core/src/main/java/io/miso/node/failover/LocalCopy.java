package io.miso.node.failover;

import io.miso.grpc.replication.v1.CommitPosition;
import io.miso.grpc.replication.v1.ConfirmedCommit;
import io.miso.grpc.replication.v1.CopyQuality;
import io.miso.grpc.replication.v1.FeedItem;
import io.miso.grpc.replication.v1.StoredCopy;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.OrderedCopy;
import io.miso.node.storage.journal.JournalEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The changes to this node's copy of a function, one at a time. Each ends once it is on disk.
 *
 * <p>The engine applies a commit in many steps. The commit is therefore staged in the {@link OrderedCopy} first, so that every local commit with a part of it also
 * has all its records. Applying them again is harmless: a state replaces, and a delta is joined.
 */
final class LocalCopy {
  private static final int ERASED_PER_STEP = 2_000;

  final RecentCommits recent = new RecentCommits();
  private final FailoverScope scope;
  private final String function;
  private final OrderedCopy copy;
  private final Runnable progressed;
  private StoredCopy saved = StoredCopy.getDefaultInstance();
  private int openChanges;
  private long steps;
  private @Nullable ReplayPace replaying;

  /** @param progressed runs after each change, and after each recorded commit */
  LocalCopy(FailoverScope scope, Roles roles, Runnable progressed) {
    this.scope = scope;
    this.function = roles.function();
    this.progressed = progressed;
    this.copy = scope
        .engine()
        .table()
        .ordered()
        .obtain(StoredCopy.newBuilder().setRoles(roles.value()).build());
    update(state -> state.setRoles(roles.value()).setIsReleased(false));
    stopRecording(this::applyStaged);
  }

  private void applyStaged() {
    recent.restartAt(copy.state().getPosition());
    try {
      apply(copy.state().getStagedList(), copy.state().getConfirmed(), () -> {});
    } catch (IOException e) {
      throw new UncheckedIOException("the staged commits of " + function + " are invalid", e);
    }
  }

  boolean isIdle() {
    return openChanges == 0;
  }

  boolean isComplete() {
    return copy.state().getIsComplete();
  }

  CopyQuality quality() {
    if (isComplete()) {
      return CopyQuality.COPY_QUALITY_COMPLETE;
    }
    return copy.state().getWasComplete()
        ? CopyQuality.COPY_QUALITY_IMPAIRED
        : CopyQuality.COPY_QUALITY_PARTIAL;
  }

  /** Returns a number that rises during work whose end the primary has to await: an erasure, or the replay of a large removal. */
  long steps() {
    return steps;
  }

  /** Counts a step if a large removal is being replayed. */
  void noteProgress() {
    if (replaying != null && replaying.isBusy(scope.host().nowMs())) {
      steps++;
    }
  }

  void setFollowerFull(boolean isFull) {
    copy.setFollowerFull(isFull);
  }

  void setCanLeaveFullDisk(boolean canLeave) {
    copy.setCanLeaveFullDisk(canLeave);
  }

  /** Lets storage delete the logged commits up to a sequence number. */
  void setDiscardable(long sequence) {
    copy.setDiscardable(sequence);
  }

  /** Reads some consecutive commits after a sequence number from the disk; none if the log lacks the first. */
  void readLog(long sequence, Consumer<List<FeedItem>> next) {
    scope.then(
        scope.engine().scan(() -> scope.durability().commitsAfter(function, sequence)), next);
  }

  /** Returns the state after the last change that is on disk. */
  StoredCopy saved() {
    return saved;
  }

  void store(Roles roles) {
    update(state -> state.setRoles(roles.value()));
    save();
  }

  /** Notes the latest known rollback of the data directory. Returns true if it is news. */
  boolean noteRollback(long start) {
    boolean isNews = start > copy.state().getRolledBackIn();
    if (isNews) {
      update(state -> state.setRolledBackIn(start).setIsComplete(false));
    }
    return isNews;
  }

  void setComplete(boolean isComplete) {
    update(state ->
        state.setIsComplete(isComplete).setWasComplete(isComplete || state.getWasComplete()));
    save();
  }

  /** Declares the replicas to be the function's data, whatever they are. No other copy has the new position. */
  void declareComplete(long term) {
    CommitPosition position = CommitPosition.newBuilder().setTerm(term).build();
    recent.restartAt(position);
    update(state ->
        state.setPosition(position).clearConfirmed().setIsComplete(true).setWasComplete(true));
    save();
  }

  /** Returns the function to ordinary replication. */
  void release() {
    update(state -> state.setIsReleased(true).setIsComplete(false).clearWasComplete());
  }

  /** Lets the engine change the replicas, and adds its commits to {@link #recent}. The action runs if a commit cannot be recorded. */
  void record(long term, Runnable broken) {
    OrderedCopy.Recording recording = new OrderedCopy.Recording(
        term,
        commit -> scope.host().execute(() -> {
          recent.add(commit);
          progressed.run();
        }),
        () -> scope.host().execute(broken));
    scope.durability().atOnce(() -> copy.startRecording(recording));
  }

  /** Runs an action once {@link #recent} has the last change. The route must already refuse writes. */
  void freeze(Runnable frozen) {
    copy.freeze();
    scope.then(scope.engine().flush(function), flushed -> frozen.run());
  }

  void stopRecording(Runnable stopped) {
    openChanges++;
    freeze(() -> {
      copy.stopRecording();
      stopped.run();
      endChange();
    });
  }

  /**
   * Applies commits and pages.
   *
   * @param failed runs if they meet damage, which makes the copy incomplete
   * @throws IOException if they are malformed; nothing has changed then
   */
  void apply(List<FeedItem> items, ConfirmedCommit confirmed, Runnable failed) throws IOException {
    List<Incoming> records = decode(items);
    List<FeedItem> commits =
        items.stream().filter(item -> item.getKind() == FeedItem.Kind.COMMIT).toList();
    commits.forEach(recent::add);
    CommitPosition position = recent.head();
    update(state -> state.clearStaged().addAllStaged(state.getIsComplete() ? items : List.of()));
    openChanges++;
    replay(records, isWhole -> {
      scope.durability().atOnce(() -> {
        copy.addApplied(commits);
        copy.update(state -> state
            .clearStaged()
            .setPosition(position)
            .setIsComplete(state.getIsComplete() && isWhole)
            .setConfirmed(confirmed.toBuilder()
                .setSequence(Math.min(confirmed.getSequence(), position.getSequence()))));
      });
      if (!isWhole) {
        failed.run();
      }
      endChange();
    });
  }

  private List<Incoming> decode(List<FeedItem> items) throws IOException {
    List<Incoming> records = new ArrayList<>();
    CommitPosition position = recent.head();
    for (FeedItem item : items) {
      if (item.getKind() == FeedItem.Kind.COMMIT) {
        if (!item.getPrevious().equals(position)
            || item.getPosition().getSequence() != position.getSequence() + 1) {
          throw new IOException("a commit does not follow its predecessor");
        }
        position = item.getPosition();
      }
      JournalEntry.decodeForReplay(item.getRecords().toByteArray(), (key, state, isFull) -> {
        if (!key.object().function().equals(function)) {
          throw new IOException("a record belongs to another function");
        }
        records.add(new Incoming(key, state, isFull));
      });
    }
    return records;
  }

  /** Removes all replicas, and leaves no tombstones. The copy is incomplete from the first removal on, so a crash only repeats the erasure. */
  void erase(CommitPosition next) {
    assert isIdle() : "the cursor would miss replicas that are not on disk";
    recent.restartAt(next);
    update(
        state -> state.setIsComplete(false).clearWasComplete().setPosition(next).clearConfirmed());
    openChanges++;
    eraseRest(new ScanPages(scope.engine().table(), function, scope.host().nowMs()));
  }

  private void eraseRest(ScanPages replicas) {
    steps++;
    if (replicas.isDone()) {
      endChange();
      return;
    }
    scope.then(scope.engine().scan(() -> replicas.nextKeys(ERASED_PER_STEP)), keys -> {
      CompletableFuture<Boolean> erased = new CompletableFuture<>();
      copy.enqueueReplay(erased, () -> scope.engine().erase(keys, () -> erased.complete(true)));
      scope.then(erased, done -> scope.whenSaved(() -> eraseRest(replicas)));
    });
  }

  private void replay(List<Incoming> records, Consumer<Boolean> next) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    copy.enqueueReplay(result, () -> scope.engine().replay(records, result));
    replaying = new ReplayPace(records, scope.host().nowMs());
    scope.then(result, isWhole -> {
      replaying = null;
      next.accept(isWhole);
    });
  }

  private void update(UnaryOperator<StoredCopy.Builder> change) {
    scope.durability().atOnce(() -> copy.update(change));
  }

  private void save() {
    openChanges++;
    endChange();
  }

  private void endChange() {
    StoredCopy state = copy.state();
    scope.whenSaved(() -> {
      saved = state;
      openChanges--;
      progressed.run();
    });
  }
}
