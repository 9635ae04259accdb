/** The HyperLogLog commands, and Redis's string format for sketches. */
@NullMarked
package io.miso.redis.hll;

import org.jspecify.annotations.NullMarked;
