package io.miso.node.operation;

import io.miso.crdt.Crdt;

/** What a {@link Step} came to: small, since results are kept until the client confirms them. */
public sealed interface StepResult {

  /** Done, and there is nothing to tell. */
  StepResult DONE = new Done();

  /** Applied. */
  record Done() implements StepResult {}

  /** A counter's value after the step. */
  record Count(long value) implements StepResult {}

  /** Whether there was anything, of a deletion. */
  record Flag(boolean value) implements StepResult {}

  /** The state that was looked at. */
  record State(Crdt<?> state) implements StepResult {}

  /**
   * There is no answer.
   *
   * @param applied whether the step was applied all the same
   */
  record Refused(Outcome.Refused refused, boolean applied) implements StepResult {}

  /** Nothing was applied. */
  static StepResult of(Outcome.Refused refused) {
    return new Refused(refused, false);
  }

  /**
   * What an update came to.
   *
   * @param before the state before it
   */
  static StepResult of(Update update, Crdt<?> before, Outcome outcome) {
    return outcome instanceof Outcome.Refused refused
        ? of(refused)
        : after(update, before, ((Outcome.Done) outcome).state());
  }

  /** What an update came to that was applied, by the states before and after it. */
  static StepResult after(Update update, Crdt<?> before, Crdt<?> after) {
    Reading told = Reading.after(update, before, after);
    if (told instanceof Reading.Count count) {
      return new Count(count.value());
    }
    if (told instanceof Reading.Flag flag) {
      return new Flag(flag.value());
    }
    if (told instanceof Reading.Untold untold) {
      return new Refused(untold.refused(), true);
    }
    if (told instanceof Reading.Done) {
      return DONE;
    }
    throw new IllegalStateException("unknown result of an update: " + told);
  }
}
