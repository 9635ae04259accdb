/** The commands for keys of any type, and for whole databases. */
@NullMarked
package io.miso.redis.keys;

import org.jspecify.annotations.NullMarked;
