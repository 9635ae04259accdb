/**
 * Takes the calls of SDKs and of the HTTP API to their function's primary, and holds their results until callers may see them (docs/adr/0048-primaries.md).
 * {@link io.miso.node.relay.Router} is the entrance. Unless a class says otherwise, only its actor uses it.
 */
@NullMarked
package io.miso.node.relay;

import org.jspecify.annotations.NullMarked;
