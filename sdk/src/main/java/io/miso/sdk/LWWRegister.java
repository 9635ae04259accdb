package io.miso.sdk;

/**
 * A last-writer-wins register. An assignment always replaces the value that its node has seen,
 * regardless of clock skew. Among concurrent assignments on different nodes, the one with the
 * latest timestamp wins and the others are lost. Use an {@link MVRegister} to keep them all.
 *
 * @param <E> the Java type of the value
 */
public interface LWWRegister<E> extends SingleValueRegister<E> {}
