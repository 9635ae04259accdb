/** The ordered key-value store under a node's journal. */
@NullMarked
package io.miso.node.storage.store;

import org.jspecify.annotations.NullMarked;
