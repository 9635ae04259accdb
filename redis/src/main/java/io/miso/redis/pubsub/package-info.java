/** Pub/sub and keyspace events, within a function and across its nodes. */
@NullMarked
package io.miso.redis.pubsub;

import org.jspecify.annotations.NullMarked;
