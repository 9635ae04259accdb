/** Compares a trigger with a worker that reads a stream and posts it. */
@NullMarked
package io.miso.bench.triggers;

import org.jspecify.annotations.NullMarked;
