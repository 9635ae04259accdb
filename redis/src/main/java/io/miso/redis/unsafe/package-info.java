/** Detects that clients of two nodes use the same key in a way that needs a primary. */
@NullMarked
package io.miso.redis.unsafe;

import org.jspecify.annotations.NullMarked;
