/**
 * Automatic failover (docs/adr/0050-failover.md). {@link io.miso.node.failover.FailoverCore} takes the voters' decisions, peers' messages and this node's commits. It
 * publishes routes, sends commits in order, and releases replies.
 */
@NullMarked
package io.miso.node.failover;

import org.jspecify.annotations.NullMarked;
