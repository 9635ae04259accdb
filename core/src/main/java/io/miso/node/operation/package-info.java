/** Operations on CRDTs and their outcomes, whoever asks: gRPC endpoints or the embedded binding. In: keys, updates and questions. Out: outcomes and readings. */
@NullMarked
package io.miso.node.operation;

import org.jspecify.annotations.NullMarked;
