/**
 * Runs a node inside a long-running JVM function; see {@link io.miso.sdk.embedded.EmbeddedMiso}.
 * This is the only package of the SDK that depends on the node and on Akka. To use it, add
 * {@code io.miso:miso-actors} to your dependencies.
 */
@NullMarked
package io.miso.sdk.embedded;

import org.jspecify.annotations.NullMarked;
