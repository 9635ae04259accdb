package io.miso.node.operation;

/**
 * Identifies a request that affects more than one CRDT, so that it is not applied twice.
 *
 * @param number the request's number in the session
 * @param confirmed the number up to which responses are no longer needed
 */
public record SessionRequest(SessionId session, long number, long confirmed) {}
