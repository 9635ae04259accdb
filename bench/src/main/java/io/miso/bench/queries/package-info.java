/** The time of an indexed query, as the number of documents grows. */
@NullMarked
package io.miso.bench.queries;

import org.jspecify.annotations.NullMarked;
