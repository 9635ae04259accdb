/** {@code miso import --from}: copies the databases of a Redis or Valkey server into a node, through the node's Redis port. */
@NullMarked
package io.miso.app.redisimport;

import org.jspecify.annotations.NullMarked;
