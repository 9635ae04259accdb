/**
 * The binding to a daemon: the connection, its single I/O thread, and the streams that perform the
 * I/O for {@code io.miso.sdk.remote.session}. It turns a function's operations into session frames,
 * and depends on neither Akka nor the CRDT code.
 */
@NullMarked
package io.miso.sdk.remote;

import org.jspecify.annotations.NullMarked;
