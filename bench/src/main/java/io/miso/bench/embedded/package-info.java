/** What operations cost on a node in the same process; run by {@code bench/embedded} and {@code bench/embedded-counter}. */
@NullMarked
package io.miso.bench.embedded;

import org.jspecify.annotations.NullMarked;
