/** The commands that wait for replication. */
@NullMarked
package io.miso.redis.replication;

import org.jspecify.annotations.NullMarked;
