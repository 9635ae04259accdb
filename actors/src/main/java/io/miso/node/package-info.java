/**
 * The MISO node. {@link io.miso.node.MisoNode} starts a node from its settings and exposes its
 * operations, status and metrics.
 */
@NullMarked
package io.miso.node;

import org.jspecify.annotations.NullMarked;
