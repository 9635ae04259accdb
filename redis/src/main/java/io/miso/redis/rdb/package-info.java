/** The serialized values of {@code DUMP} and {@code RESTORE}, in the RDB format of Redis. */
@NullMarked
package io.miso.redis.rdb;

import org.jspecify.annotations.NullMarked;
