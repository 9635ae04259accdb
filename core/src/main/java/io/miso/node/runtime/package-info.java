/** The mailboxes, timers and event loops that state machines run on, and the cluster's agreed time. Akka implements these interfaces in production, and the simulator in tests. */
@NullMarked
package io.miso.node.runtime;

import org.jspecify.annotations.NullMarked;
