/** Who watches which CRDTs, and is told that they changed. In: states that can be seen. Out: a mark for each CRDT, taken by its reader. */
@NullMarked
package io.miso.node.engine.watch;

import org.jspecify.annotations.NullMarked;
