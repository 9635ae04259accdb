/** The Redis protocol port of a node. */
@NullMarked
package io.miso.redis;

import org.jspecify.annotations.NullMarked;
