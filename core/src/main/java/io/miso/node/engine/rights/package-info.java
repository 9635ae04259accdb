/**
 * Decides which operations on a bounded counter wait for rights, for how long, and which peer to
 * ask, and spreads rights over nodes. In: operations, responses from peers, time. Out: requests for
 * rights, invitations and offers.
 */
@NullMarked
package io.miso.node.engine.rights;

import org.jspecify.annotations.NullMarked;
