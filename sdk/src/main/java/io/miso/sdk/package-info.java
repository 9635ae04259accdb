/**
 * The MISO SDK for Java. {@link io.miso.sdk.Miso} opens a function's Stateful Objects, which hold
 * replicated counters, sets, registers, flags and maps. The same interfaces work with a daemon
 * ({@link io.miso.sdk.Miso#connect()}) and with a node embedded in the process
 * ({@code io.miso.sdk.embedded.EmbeddedMiso}). The subpackages {@code binding} and {@code remote}
 * are internal.
 *
 * <p>The SDK has its own value type, {@link io.miso.sdk.Element}, so a function that uses a daemon
 * does not need {@code io.miso.crdt} on its class path.
 */
@NullMarked
package io.miso.sdk;

import org.jspecify.annotations.NullMarked;
