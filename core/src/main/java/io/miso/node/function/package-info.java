/** Function discovery: who runs what and who holds what. In: calls of functions, rows of peers, time. Out: the row of this node, and a view of all. */
@NullMarked
package io.miso.node.function;

import org.jspecify.annotations.NullMarked;
