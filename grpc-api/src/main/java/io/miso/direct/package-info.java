/** The parts of a direct connection that nodes and clients share: dialling and framing. They are not a public API. */
@NullMarked
package io.miso.direct;

import org.jspecify.annotations.NullMarked;
