package io.miso.node.replication.outbox;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tracks whether a peer has saved what it has acknowledged. A commit includes all earlier joins, so the
 * acknowledgement of any later batch shows it, even of an empty one. Pure.
 */
final class PeerDisk {

  /** A caller that waits for the acknowledgement of a batch with a higher sequence number. */
  private record Wait(long afterSequence, Consumer<Boolean> answered) {}

  private final List<Wait> waits = new ArrayList<>(0);
  private boolean mayLose;

  /** The batches up to this one may have been committed before the data that is unsaved. */
  private long doubtfulUpTo;

  boolean mayLose() {
    return mayLose;
  }

  /** @param lastSequence the latest batch that has been sent */
  void acknowledged(long sequence, boolean isSaved, long lastSequence) {
    if (!isSaved) {
      mayLose = true;
      doubtfulUpTo = lastSequence;
    } else if (sequence > doubtfulUpTo) {
      mayLose = false;
    }
    end(wait -> !mayLose || (!isSaved && sequence > wait.afterSequence()), true);
  }

  /** See {@link Outbox#checkDisk}. */
  void check(long lastSequence, Consumer<Boolean> answered) {
    if (mayLose) {
      waits.add(new Wait(lastSequence, answered));
    } else {
      answered.accept(true);
    }
  }

  boolean isAwaited() {
    return !waits.isEmpty();
  }

  @SuppressWarnings("ReferenceEquality") // the callback identifies the wait
  void stopWaiting(Consumer<Boolean> answered) {
    waits.removeIf(wait -> wait.answered() == answered);
  }

  void failWaits() {
    end(wait -> true, false);
  }

  /** The unsaved data is lost, and a scan sends it again. */
  void peerRestarted() {
    mayLose = false;
    failWaits();
  }

  private void end(Predicate<Wait> matches, boolean hasAnswered) {
    if (isAwaited()) {
      List<Wait> ended = waits.stream().filter(matches).toList();
      waits.removeIf(matches);
      ended.forEach(wait -> wait.answered().accept(hasAnswered));
    }
  }
}
