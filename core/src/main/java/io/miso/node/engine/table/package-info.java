/** The copies on this node, as all threads find them, what of them is on disk, and what objects ask of other nodes. In: published states. Out: copies by key, their digests, and what is to be written. */
@NullMarked
package io.miso.node.engine.table;

import org.jspecify.annotations.NullMarked;
