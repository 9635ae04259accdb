/** Collections that exceed the heap; run by {@code bench/collections}. */
@NullMarked
package io.miso.bench.collections;

import org.jspecify.annotations.NullMarked;
