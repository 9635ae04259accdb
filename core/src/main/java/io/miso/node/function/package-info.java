/**
 * Function discovery: tracks which nodes run and hold each function. Its inputs are function calls,
 * the peers' membership records and time. Its outputs are this node's record and a view of all
 * records.
 */
@NullMarked
package io.miso.node.function;

import org.jspecify.annotations.NullMarked;
