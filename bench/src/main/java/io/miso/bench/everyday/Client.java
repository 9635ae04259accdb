package io.miso.bench.everyday;

import java.time.Duration;
import java.util.List;

/** Generates the load of a turn. */
interface Client {

  /** The node refused an operation because of one of its limits. */
  final class Refused extends Exception {
    private static final long serialVersionUID = 1;

    Refused(String reason) {
      super(reason);
    }
  }

  /** Runs a turn and returns how many operations each caller completed. Any failed operation ends the turn with an exception. */
  List<Long> run(Turn turn) throws Exception;

  /** Returns the CPU time that the client's process has used so far. */
  Duration clientCpu();
}
