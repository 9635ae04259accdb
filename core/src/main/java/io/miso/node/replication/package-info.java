/** Exchanges state with peers. Start with {@code peer}, which uses the other subpackages. */
@NullMarked
package io.miso.node.replication;

import org.jspecify.annotations.NullMarked;
