package io.miso.app.conformance;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A sequence of steps by a few instances, with their expected results.
 *
 * @param where file and line
 * @param needs the features that a driver must support, including the types used
 * @param instances the participants
 */
record Scenario(
    String where, String title, Set<String> needs, Set<Instance> instances, List<Step> steps) {

  /** One step of a scenario. */
  sealed interface Step {
    /** File and line. */
    String where();

    /** The step's source line. */
    String text();
  }

  /**
   * A command for one instance, or for several in sequence.
   *
   * @param command the command as the driver receives it, except for its id
   * @param breaks how often the connection breaks while the command runs
   * @param meanwhile the steps between the command and its response
   */
  record Ask(
      String where,
      String text,
      List<Instance> instances,
      Map<String, Object> command,
      Expectation expectation,
      int breaks,
      List<Step> meanwhile)
      implements Step {}

  /** Something happens to a node, or to the connection between an instance and its node. */
  record Incident(String where, String text, Kind kind, Instance of) implements Step {
    enum Kind {
      /** The connection breaks. The next one works. */
      CUT,
      /** All further bytes from the node on this connection are lost. */
      SILENCE,
      /** The node is killed. */
      KILL,
      /** The node is stopped cleanly, and sends its pending changes. */
      STOP,
      /** A stopped node restarts, with the data that it had on disk. */
      START,
      /** The node becomes the primary of the instance's function, for the rest of the run. */
      PROMOTE
    }
  }
}
