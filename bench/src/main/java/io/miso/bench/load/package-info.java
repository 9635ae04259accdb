/** Drives the load of the experiments: concurrent callers, their pace, and pipelined requests. */
@NullMarked
package io.miso.bench.load;

import org.jspecify.annotations.NullMarked;
