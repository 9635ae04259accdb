/** The RDB format of Redis and Valkey: whole files, and the payloads of {@code DUMP} and {@code FUNCTION DUMP}. */
@NullMarked
package io.miso.redis.rdb;

import org.jspecify.annotations.NullMarked;
