/** Clients that load a node through the SDK. */
@NullMarked
package io.miso.bench.session;

import org.jspecify.annotations.NullMarked;
