@NullMarked
package io.miso.bench.load;

import org.jspecify.annotations.NullMarked;
