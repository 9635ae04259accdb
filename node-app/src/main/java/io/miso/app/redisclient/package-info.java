/** Adapts Jedis to the command line: its URLs, PEM files and error messages. */
@NullMarked
package io.miso.app.redisclient;

import org.jspecify.annotations.NullMarked;
