package io.miso.node.primary;

import java.util.function.Consumer;

/**
 * The states of a {@link FunctionPrimary}. A newer assignment leads from any state to {@link Following} or {@link Starting}. The other transitions are:
 *
 * <pre>
 * Following -> Recovering -> Storing -> Starting -> Serving -> Moving -> Storing -> Following
 * Following, Starting, Serving -> Storing     a claim or a removal
 * Moving -> Serving                           the move has failed
 * </pre>
 */
sealed interface PrimaryState {

  /** The outcome of a change that no request waits for. */
  Consumer<String> UNOBSERVED = failure -> {};

  /** Returns true if this state may directly follow another. */
  default boolean mayFollow(PrimaryState previous) {
    return true;
  }

  /** Returns the receiver of the result of the change in progress. */
  default Consumer<String> outcome() {
    return UNOBSERVED;
  }

  /** Another node is the primary, or there is none. */
  record Following() implements PrimaryState {}

  /** This node has the primary's name, and collects the data that it has lost. That precedes the claim, so a restart repeats it. */
  record Recovering(Start collection) implements PrimaryState {
    @Override
    public boolean mayFollow(PrimaryState previous) {
      return previous instanceof Following;
    }
  }

  /** This node has made the next assignment, and waits for its disk. */
  record Storing(Assignment next, Consumer<String> outcome) implements PrimaryState {
    @Override
    public boolean mayFollow(PrimaryState previous) {
      return previous instanceof Moving moving
          ? moving.move().step() == Move.Step.COVERED
          : !(previous instanceof Storing);
    }
  }

  /** This node is the primary, and waits for its peers. */
  record Starting(Start start, Consumer<String> outcome) implements PrimaryState {}

  /** This node runs the function's commands. */
  record Serving() implements PrimaryState {
    @Override
    public boolean mayFollow(PrimaryState previous) {
      return previous instanceof Starting
          || (previous instanceof Moving moving && moving.move().step() == Move.Step.FAILED);
    }
  }

  /** This node hands the function to a peer. It serves until the move is fenced. */
  record Moving(Move move, Consumer<String> outcome) implements PrimaryState {
    @Override
    public boolean mayFollow(PrimaryState previous) {
      return previous instanceof Serving;
    }
  }
}
