/**
 * The primaries of functions (docs/adr/0048-primaries.md). {@link io.miso.node.primary.PrimaryCore} takes operators' requests and peers' messages, and
 * publishes in {@link io.miso.node.primary.Primaries} where each function is served.
 */
@NullMarked
package io.miso.node.primary;

import org.jspecify.annotations.NullMarked;
