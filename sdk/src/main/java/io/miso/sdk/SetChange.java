package io.miso.sdk;

import java.util.Set;

/**
 * The immutable changes to a set since the watcher's previous notification. No element is both
 * added and removed.
 *
 * @param added the elements that were added
 * @param removed the elements that were removed
 * @param <E> the Java type of the elements
 */
public record SetChange<E>(Set<E> added, Set<E> removed) {}
