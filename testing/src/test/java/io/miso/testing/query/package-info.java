/** Queries, indexes and live queries on simulated nodes, through the SDK. */
@NullMarked
package io.miso.testing.query;

import org.jspecify.annotations.NullMarked;
