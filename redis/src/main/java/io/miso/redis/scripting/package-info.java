/** Scripts and function libraries: their commands, caches and sandboxes. */
@NullMarked
package io.miso.redis.scripting;

import org.jspecify.annotations.NullMarked;
