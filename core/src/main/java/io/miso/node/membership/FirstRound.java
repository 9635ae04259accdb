package io.miso.node.membership;

import io.miso.node.settings.NodeSettings.Seed;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The first discovery round: every way was looked at once, and every address it gave either failed or led to a node whose function row
 * arrived. First operations wait for it, so it is bounded by a timeout of its owner. Only its owner's thread changes it.
 */
public final class FirstRound {
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private final Set<Seed> unsettled = new HashSet<>();
  private int looks;
  private Set<String> upToDate = Set.of();

  /** Completes when the round is over, never exceptionally. */
  public CompletionStage<Void> over() {
    return over.minimalCompletionStage();
  }

  /** Completes when the node may be given callers: at once where its functions are up to date. */
  public CompletionStage<Void> ready() {
    return upToDate.isEmpty() ? over() : CompletableFuture.completedStage(null);
  }

  /** Completes when first operations on a function may go on: at once where it is up to date. */
  public CompletionStage<Void> overFor(String function) {
    return upToDate.contains(function) ? CompletableFuture.completedStage(null) : over();
  }

  /** Until a moment ago another process had these functions here, and heard of all changes. Called before anybody waits. */
  public void areUpToDate(Set<String> functions) {
    upToDate = Set.copyOf(functions);
  }

  public boolean isOver() {
    return over.isDone();
  }

  public void expectLooks(int count) {
    looks = count;
    check();
  }

  public void looked() {
    looks--;
    check();
  }

  void dialling(Seed address) {
    if (!over.isDone() && looks > 0) {
      unsettled.add(address);
    }
  }

  void settled(Seed address) {
    if (unsettled.remove(address)) {
      check();
    }
  }

  public void timeOut() {
    over.complete(null);
  }

  private void check() {
    if (looks <= 0 && unsettled.isEmpty()) {
      over.complete(null);
    }
  }
}
