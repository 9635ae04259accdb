/** Redis servers on simulated nodes, whose clients are relayed to a primary. */
@NullMarked
package io.miso.testing.relay;

import org.jspecify.annotations.NullMarked;
