/** Copies Redis values through a node's Redis port: from a Redis or Valkey server for {@code miso import --from}, and to and from export files and RDB files. */
@NullMarked
package io.miso.app.redisimport;

import org.jspecify.annotations.NullMarked;
