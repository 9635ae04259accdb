/**
 * Runs a function's watches and tracks the values that each watcher has received. Events of a
 * {@link io.miso.sdk.binding.Feed} become watcher callbacks, on threads that a watcher may block.
 */
@NullMarked
package io.miso.sdk.binding.watch;

import org.jspecify.annotations.NullMarked;
