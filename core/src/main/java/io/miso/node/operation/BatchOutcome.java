package io.miso.node.operation;

import java.util.List;

/** The outcome of a batch, which is applied either completely or not at all. */
public sealed interface BatchOutcome {

  /**
   * All steps were applied.
   *
   * @param results one for each step, in order
   */
  record Applied(List<StepResult> results) implements BatchOutcome {
    public Applied {
      results = List.copyOf(results);
    }
  }

  /**
   * Nothing was applied.
   *
   * @param index the index of the first refused step
   */
  record Refused(int index, Outcome.Refused refused) implements BatchOutcome {}
}
