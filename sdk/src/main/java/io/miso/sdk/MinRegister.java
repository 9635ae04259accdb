package io.miso.sdk;

/**
 * A register that keeps the least value assigned to it. Assigning a value that is not less than
 * this node's current value has no effect.
 *
 * <p>Values are ordered as described in {@link MaxRegister}.
 *
 * @param <E> the Java type of the value
 */
public interface MinRegister<E> extends SingleValueRegister<E> {}
