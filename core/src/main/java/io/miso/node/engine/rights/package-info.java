/**
 * Decides which operations on a bounded counter wait for rights, for how long, and which peer to
 * ask. In: operations, responses from peers, time. Out: requests for rights, and offers.
 */
@NullMarked
package io.miso.node.engine.rights;

import org.jspecify.annotations.NullMarked;
