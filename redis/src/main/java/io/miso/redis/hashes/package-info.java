/** The commands for hashes. */
@NullMarked
package io.miso.redis.hashes;

import org.jspecify.annotations.NullMarked;
