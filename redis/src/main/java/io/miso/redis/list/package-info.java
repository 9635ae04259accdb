/** The list commands. */
@NullMarked
package io.miso.redis.list;

import org.jspecify.annotations.NullMarked;
