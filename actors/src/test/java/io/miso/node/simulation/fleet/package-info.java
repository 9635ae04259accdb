/**
 * A tree of sites whose nodes run without actors, on a virtual clock and a seeded network. {@link io.miso.node.simulation.fleet.FleetRun} injects faults and
 * checks the guarantees, and {@link io.miso.node.simulation.fleet.FleetCost} measures traffic and memory.
 */
@NullMarked
package io.miso.node.simulation.fleet;

import org.jspecify.annotations.NullMarked;
