package io.miso.sdk;

/**
 * An entry of a {@link CrdtLog}.
 *
 * @param id unique in the log, in the form of a Redis stream id such as {@code 1700000000000-0}
 * @param <E> the Java type of the element
 */
public record LogEntry<E>(String id, E element) {}
