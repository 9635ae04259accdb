/**
 * Posts the changes of selected keys to HTTP receivers (docs/adr/0052-triggers.md). {@link io.miso.node.trigger.Triggers} is the entrance. Its inputs are the engine's
 * changes, the peers' frames, operators' requests and receivers' responses. Its outputs are requests, frames, and writes to the ledger. Unless a class says otherwise, only its
 * actor uses it.
 */
@NullMarked
package io.miso.node.trigger;

import org.jspecify.annotations.NullMarked;
