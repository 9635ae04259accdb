/**
 * The watches of a function, and what each watcher was told. Events of a {@link io.miso.sdk.binding.Feed} enter; calls of watchers leave, on threads that they may hold up.
 */
@NullMarked
package io.miso.sdk.binding.watch;

import org.jspecify.annotations.NullMarked;
