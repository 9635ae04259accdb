/**
 * Requests and responses between two nodes: initial fetches, rights, and summaries of large states.
 * In: requests, local replicas. Out: frames.
 */
@NullMarked
package io.miso.node.replication.exchange;

import org.jspecify.annotations.NullMarked;
