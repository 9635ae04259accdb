package io.miso.node.simulation.fleet;

import io.miso.node.operation.ObjectKey;
import java.util.stream.Stream;

/** One kind of work of the function, with the checks of its guarantees. */
interface Activity extends Fleet.Observer {
  /** Starts an operation on an object that the node may change. */
  void step(Node node, ObjectKey object);

  /** Describes the differences that remain after the faults. */
  default Stream<String> unsettled() {
    return Stream.empty();
  }

  /** Runs the checks that need a settled fleet. It may advance time. */
  default void checkAtRest() {}
}
