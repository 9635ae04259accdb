/** Carries clients' connections to the primary of their function, over the stream between two nodes. All methods run on the event loop. */
@NullMarked
package io.miso.redis.relay;

import org.jspecify.annotations.NullMarked;
