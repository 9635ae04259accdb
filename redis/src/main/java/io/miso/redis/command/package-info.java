/** The command table, and what the handler of a command can use. */
@NullMarked
package io.miso.redis.command;

import org.jspecify.annotations.NullMarked;
