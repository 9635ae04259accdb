/**
 * The behaviour of each data type on a node: updates, limits, reads, description and encoding. Start at {@link io.miso.node.engine.types.DataType}.
 */
@NullMarked
package io.miso.node.engine.types;

import org.jspecify.annotations.NullMarked;
