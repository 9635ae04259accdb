/** The commands for strings, counters and bitmaps. */
@NullMarked
package io.miso.redis.strings;

import org.jspecify.annotations.NullMarked;
