/** A Lua 5.1 stack machine that meters its time and memory. See ADR 0040. */
@NullMarked
package io.miso.redis.lua;

import org.jspecify.annotations.NullMarked;
