/** What storage costs in throughput and in bytes written; run by {@code bench/storage}, {@code bench/durable} and {@code bench/wear}. */
@NullMarked
package io.miso.bench.storage;

import org.jspecify.annotations.NullMarked;
