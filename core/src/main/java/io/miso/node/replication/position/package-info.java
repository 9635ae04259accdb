/** This node's positions in the logs of others, and each peer's progress in this node's log. In: marks, acknowledgements, reports. Out: scans, forwarded changes, reports. */
@NullMarked
package io.miso.node.replication.position;

import org.jspecify.annotations.NullMarked;
