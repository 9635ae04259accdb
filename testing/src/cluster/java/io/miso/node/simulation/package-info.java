/**
 * A simulated cluster for MISO's own tests and for tests of functions. It runs the production
 * actors in TestKit systems with virtual time, over an in-memory network that can inject delays,
 * network partitions and broken connections. Start with
 * {@link io.miso.node.simulation.SimulatedCluster}.
 */
@NullMarked
package io.miso.node.simulation;

import org.jspecify.annotations.NullMarked;
