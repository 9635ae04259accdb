/** Sessions, and the dispatch of their commands. */
@NullMarked
package io.miso.redis.server;

import org.jspecify.annotations.NullMarked;
