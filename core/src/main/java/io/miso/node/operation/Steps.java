package io.miso.node.operation;

import java.util.List;

/**
 * Consecutive operations of a session on one CRDT. An operation that was already applied returns
 * the result stored with the CRDT.
 *
 * @param first the number of the first step, counted from 1 per session and CRDT
 * @param confirmed the number up to which results are no longer needed
 * @param steps at least one
 */
public record Steps(SessionId session, long first, long confirmed, List<Step> steps) {

  public Steps {
    steps = List.copyOf(steps);
  }

  /** Returns whether all steps only read the state, so any holder of the state can answer them. */
  public boolean askForTheState() {
    return steps.stream().allMatch(Step::readsState);
  }

  /** Returns whether all steps are reads. */
  public boolean areLooks() {
    return Step.areLooks(steps);
  }
}
