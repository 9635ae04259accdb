/** Carries the rights of bounded counters between nodes, also through peers and uplinks. */
@NullMarked
package io.miso.node.replication.rights;

import org.jspecify.annotations.NullMarked;
