/** Redis databases on top of Stateful Objects: keys, values and types. */
@NullMarked
package io.miso.redis.keyspace;

import org.jspecify.annotations.NullMarked;
