/** Exchanges state with peers. This package has no classes; start with {@code peer}, which uses the other subpackages. */
@NullMarked
package io.miso.node.replication;

import org.jspecify.annotations.NullMarked;
