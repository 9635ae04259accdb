package io.miso.sdk;

/**
 * A document that a {@link Query} has found.
 *
 * @param objectId the id of its object, for {@link Miso#statefulObject(String)}
 * @param <T> the Java type of the document
 */
public record Match<T>(String objectId, T value) {}
