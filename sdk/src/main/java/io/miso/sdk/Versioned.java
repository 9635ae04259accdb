package io.miso.sdk;

/**
 * A value, and the version that its CRDT had at the same moment.
 *
 * @param version an opaque text for {@link Batch#requireUnchanged}. It is valid on every node, and
 *     after restarts and failovers. All absent CRDTs have the same version.
 */
public record Versioned<V>(V value, String version) {}
