package io.miso.sdk;

/**
 * A member of a {@link CrdtSortedSet} with its score.
 *
 * @param <E> the Java type of the member
 */
public record ScoredMember<E>(E member, double score) {}
