/** The command line's blocking client for the Redis protocol. */
@NullMarked
package io.miso.app.redisclient;

import org.jspecify.annotations.NullMarked;
