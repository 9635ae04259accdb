package io.miso.node.engine.heap;

/**
 * The usage of the old generation, the part of the heap for objects that survive a few collections.
 *
 * @param used the bytes in use, including uncollected garbage
 * @param live the bytes in use after the last collection
 * @param most the maximum in bytes, or 0 if unknown
 * @param collections the number of collections so far
 */
public record HeapUse(long used, long live, long most, long collections) {}
