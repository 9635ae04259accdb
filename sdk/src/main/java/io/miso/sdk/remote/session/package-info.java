/**
 * The state machine of one {@code miso.session.v1} session with a daemon, without threads, clock or
 * transport: {@link io.miso.sdk.remote.session.SessionCore} and its components. In: the function's
 * calls, frames from the node, and the time. Out: frames for the node, and the result of each call.
 */
@NullMarked
package io.miso.sdk.remote.session;

import org.jspecify.annotations.NullMarked;
