package io.miso.node.engine.heap;

/**
 * How much is in the part of the heap where lasts what outlives a few collections.
 *
 * @param used in bytes, with garbage that no collection has found yet
 * @param live in bytes, after the last collection
 * @param most in bytes; 0 where it is not known
 * @param collections how many there were
 */
public record HeapUse(long used, long live, long most, long collections) {}
