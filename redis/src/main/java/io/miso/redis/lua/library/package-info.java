/** The libraries that Valkey gives to scripts. None of them reaches files, processes or Java. */
@NullMarked
package io.miso.redis.lua.library;

import org.jspecify.annotations.NullMarked;
