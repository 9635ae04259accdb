package io.miso.node.engine.debounce;

import io.miso.crdt.Crdt;

/**
 * Local updates of one replica on their way to peers.
 *
 * @param sinceMs the time of the first update, by the steady clock
 * @param versions the changes of the replica that the delta covers
 */
public record Delta(Crdt<?> state, long sinceMs, Versions versions) {}
