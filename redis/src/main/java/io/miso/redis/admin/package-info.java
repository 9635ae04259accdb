/** The commands with which clients and tools ask about the server: {@code INFO}, {@code CONFIG}, {@code COMMAND} and the like. */
@NullMarked
package io.miso.redis.admin;

import org.jspecify.annotations.NullMarked;
