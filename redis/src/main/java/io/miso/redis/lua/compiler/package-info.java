/** Compiles Lua 5.1 source to instructions in one pass. */
@NullMarked
package io.miso.redis.lua.compiler;

import org.jspecify.annotations.NullMarked;
