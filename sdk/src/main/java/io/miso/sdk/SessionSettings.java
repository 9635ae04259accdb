package io.miso.sdk;

/**
 * The settings of a session with a daemon. {@link MisoBuilder} creates and validates them.
 *
 * @param whileAway how operations are handled while disconnected
 * @param resume whether the session resumes after a reconnect; if false, writes in flight fail with
 *     {@link MisoException.Unconfirmed} as soon as the connection breaks
 * @param unanswered the maximum number of operations in flight; see {@link MisoBuilder#maxInFlight}
 * @param waiting the maximum number of queued operations while connected; see
 *     {@link MisoBuilder#maxQueued}
 */
public record SessionSettings(WhileAway whileAway, boolean resume, int unanswered, int waiting) {}
