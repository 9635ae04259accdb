@NullMarked
package io.miso.bench.memory;

import org.jspecify.annotations.NullMarked;
