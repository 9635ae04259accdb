/** The parts of the running server that families of commands can use. */
@NullMarked
package io.miso.redis.context;

import org.jspecify.annotations.NullMarked;
