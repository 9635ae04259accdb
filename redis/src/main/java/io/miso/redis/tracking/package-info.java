/** Client-side caching: which client has read which keys, and the invalidation messages for them. */
@NullMarked
package io.miso.redis.tracking;

import org.jspecify.annotations.NullMarked;
