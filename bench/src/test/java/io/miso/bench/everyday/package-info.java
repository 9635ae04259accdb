@NullMarked
package io.miso.bench.everyday;

import org.jspecify.annotations.NullMarked;
