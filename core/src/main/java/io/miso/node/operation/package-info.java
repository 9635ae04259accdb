/**
 * Operations on CRDTs and their outcomes, shared by the gRPC endpoints and the embedded binding.
 * The inputs are keys, updates and queries. The outputs are outcomes and results.
 */
@NullMarked
package io.miso.node.operation;

import org.jspecify.annotations.NullMarked;
