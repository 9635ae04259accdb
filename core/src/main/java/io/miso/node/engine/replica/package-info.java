/**
 * Computes the next state of one replica, and records the results of sessions. In: operations,
 * states from peers, time. Out: immutable published states, deltas, results.
 */
@NullMarked
package io.miso.node.engine.replica;

import org.jspecify.annotations.NullMarked;
