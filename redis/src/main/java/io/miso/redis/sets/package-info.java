/** The commands for sets. */
@NullMarked
package io.miso.redis.sets;

import org.jspecify.annotations.NullMarked;
