/** The cost of editing documents. */
@NullMarked
package io.miso.bench.documents;

import org.jspecify.annotations.NullMarked;
