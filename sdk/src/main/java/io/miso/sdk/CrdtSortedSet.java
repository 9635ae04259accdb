package io.miso.sdk;

import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/**
 * A set of members that are ordered by their scores, and by their bytes if the scores are equal. A
 * member must encode to a string or to bytes. A score can be any {@code double} except NaN.
 *
 * <p>Concurrent additions to a score add up. Of concurrent calls of {@link #put}, the latest wins.
 * A write to a member wins over its concurrent removal. A map cannot hold this type.
 *
 * @param <E> the Java type of the members
 */
public interface CrdtSortedSet<E>
    extends Watchable<Page<ScoredMember<E>>>,
        Conditional<Page<ScoredMember<E>>>,
        Expiring,
        Renewable<Page<ScoredMember<E>>> {

  /** Adds a member or replaces its score. Returns true if the member is new on this node. */
  boolean put(E member, double score);

  /** Asynchronous version of {@link #put}. */
  CompletionStage<Boolean> putAsync(E member, double score);

  /** Adds to the score of a member, which is 0 if the member is absent. Returns the new score. */
  double add(E member, double amount);

  /** Asynchronous version of {@link #add}. */
  CompletionStage<Double> addAsync(E member, double amount);

  /** Removes a member. Returns true if it was present on this node. */
  boolean remove(E member);

  /** Asynchronous version of {@link #remove}. */
  CompletionStage<Boolean> removeAsync(E member);

  /** Returns the score of a member; empty if it is absent. */
  OptionalDouble score(E member);

  /** Asynchronous version of {@link #score}. */
  CompletionStage<OptionalDouble> scoreAsync(E member);

  /** Returns the position of a member, where 0 is the lowest score; empty if it is absent. */
  OptionalInt rank(E member);

  /** Asynchronous version of {@link #rank}. */
  CompletionStage<OptionalInt> rankAsync(E member);

  /** Returns the position of a member, where 0 is the highest score; empty if it is absent. */
  OptionalInt reverseRank(E member);

  /** Asynchronous version of {@link #reverseRank}. */
  CompletionStage<OptionalInt> reverseRankAsync(E member);

  /** Returns the number of members on this node. */
  int size();

  /** Asynchronous version of {@link #size}. */
  CompletionStage<Integer> sizeAsync();

  /**
   * Returns up to {@code n} members with the highest scores, highest first.
   *
   * @param n at least 1
   */
  List<ScoredMember<E>> top(int n);

  /** Asynchronous version of {@link #top}. */
  CompletionStage<List<ScoredMember<E>>> topAsync(int n);

  /**
   * Returns up to {@code n} members with the lowest scores, lowest first.
   *
   * @param n at least 1
   */
  List<ScoredMember<E>> bottom(int n);

  /** Asynchronous version of {@link #bottom}. */
  CompletionStage<List<ScoredMember<E>>> bottomAsync(int n);

  /** Returns a scan that reads the members on this node page by page. */
  SortedSetScan<E> scan();

  /**
   * Removes and returns the member with the lowest score; empty if there is none. Nodes that pop
   * concurrently can return the same member.
   */
  Optional<ScoredMember<E>> popMin();

  /** Asynchronous version of {@link #popMin}. */
  CompletionStage<Optional<ScoredMember<E>>> popMinAsync();

  /** Like {@link #popMin}, for the member with the highest score. */
  Optional<ScoredMember<E>> popMax();

  /** Asynchronous version of {@link #popMax}. */
  CompletionStage<Optional<ScoredMember<E>>> popMaxAsync();
}
