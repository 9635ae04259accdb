/** The Redis port beside Redis. */
@NullMarked
package io.miso.bench.redis;

import org.jspecify.annotations.NullMarked;
