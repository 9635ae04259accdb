package io.miso.app.conformance;

import io.miso.app.child.Relay;
import io.miso.app.conformance.Driver.Greeting;
import io.miso.surroundings.Address;
import java.time.Duration;
import java.util.Collection;
import java.util.function.BooleanSupplier;

/** The nodes and drivers on which scenarios run, and the connections between them. */
interface TestBed {
  /**
   * Starts the nodes and drivers of these instances if necessary, and waits until they are ready.
   */
  void prepare(Collection<Instance> instances);

  /** Aborts if the run is being stopped, because any failure is then caused by the shutdown. */
  void requireOpen();

  Driver driver(Instance instance);

  Greeting greeting(Instance instance);

  Relay relay(Instance instance);

  /** Returns the address of this instance's node. */
  Address node(Instance host);

  /** Kills a node. */
  void kill(Instance host);

  /** Stops a node cleanly. */
  void stop(Instance host);

  /** Stops these drivers, whatever their state. The next scenario gets new ones. */
  void discard(Collection<Instance> instances);

  /** Polls while the nodes' time passes, and returns whether the condition became true within the limit. */
  boolean await(Duration limit, BooleanSupplier condition);
}
