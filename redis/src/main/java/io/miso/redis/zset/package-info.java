/** The sorted-set commands. */
@NullMarked
package io.miso.redis.zset;

import org.jspecify.annotations.NullMarked;
