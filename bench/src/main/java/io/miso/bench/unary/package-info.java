/** Clients that load a node with unary gRPC calls. */
@NullMarked
package io.miso.bench.unary;

import org.jspecify.annotations.NullMarked;
