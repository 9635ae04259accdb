/** The stream commands. */
@NullMarked
package io.miso.redis.stream;

import org.jspecify.annotations.NullMarked;
