/** A MISO node: {@link io.miso.node.MisoNode} starts one. In: settings. Out: its operations, status and metrics. */
@NullMarked
package io.miso.node;

import org.jspecify.annotations.NullMarked;
