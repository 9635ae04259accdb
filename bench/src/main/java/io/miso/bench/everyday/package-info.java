/** Typical application workloads on many keys, measured on MISO and Redis in alternating turns. */
@NullMarked
package io.miso.bench.everyday;

import org.jspecify.annotations.NullMarked;
