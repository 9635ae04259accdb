/** The replication log: deltas and states, encoded once in the format of the journal and shared by all peers. */
@NullMarked
package io.miso.node.replication.log;

import org.jspecify.annotations.NullMarked;
