package io.miso.sdk;

import java.util.Set;

/**
 * The immutable changes to a map since the watcher's previous notification. No key is both changed
 * and removed.
 *
 * @param changed only the keys that were added or modified, each with its complete current value
 * @param removed the keys that were removed
 * @param <K> the Java type of the keys
 */
public record MapChange<K>(MapValue<K> changed, Set<K> removed) {}
