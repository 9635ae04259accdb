/** The ordered key-value store under a node's journal, and the data directory that holds it. */
@NullMarked
package io.miso.node.storage.store;

import org.jspecify.annotations.NullMarked;
