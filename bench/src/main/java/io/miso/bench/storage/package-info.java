/** The bytes that storage writes; run by {@code bench/wear}. */
@NullMarked
package io.miso.bench.storage;

import org.jspecify.annotations.NullMarked;
