package io.miso.sdk;

/**
 * A register that keeps the greatest value assigned to it. Assigning a value that is not greater
 * than this node's current value has no effect.
 *
 * <p>{@link Element}s are ordered first by kind: booleans, numbers, strings, bytes, arrays,
 * objects. Within a kind, false is less than true, numbers compare by value with NaN greatest,
 * strings by UTF-16 code units, bytes as unsigned values, arrays item by item, and objects entry by
 * entry. Strings that are ISO 8601 times with an offset compare by their instant.
 *
 * @param <E> the Java type of the value
 */
public interface MaxRegister<E> extends SingleValueRegister<E> {}
