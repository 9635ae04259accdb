@NullMarked
package io.miso.bench.writers;

import org.jspecify.annotations.NullMarked;
