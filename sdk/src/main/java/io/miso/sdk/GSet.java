package io.miso.sdk;

/**
 * A grow-only set: elements can be added but not removed.
 *
 * @param <E> the Java type of the elements
 */
public interface GSet<E> extends CrdtSet<E> {}
