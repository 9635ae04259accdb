/** The cost of the initial fetch of new names. */
@NullMarked
package io.miso.bench.fetch;

import org.jspecify.annotations.NullMarked;
