/** Sockets, TLS and the buffers of connections. */
@NullMarked
package io.miso.redis.net;

import org.jspecify.annotations.NullMarked;
