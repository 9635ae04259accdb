package io.miso.sdk;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A counter that refuses to drop below 0, even during a network partition.
 * The bound can fail if a node runs on a rolled-back or cloned data directory.
 *
 * <p>Adding an amount gives the local node that many <i>rights</i>, and subtracting spends them. A
 * node with too few rights requests more from its peers; a busy node does so before it runs out. If
 * the reachable peers do not supply enough within half a second, the subtraction fails. This can
 * happen even if the value is large enough, because rights held by unreachable nodes cannot be
 * spent elsewhere.
 *
 * <p>Rights are lost if their node fails permanently, or crashes and loses the state that it held
 * in memory. The value includes lost rights until the counter is deleted. A node that shuts down
 * cleanly hands its rights over. A deletion wins over concurrent changes on other nodes.
 *
 * <p>Amounts must be positive; otherwise the call throws {@link MisoException.InvalidRequest}.
 * Arithmetic is exact and never wraps around. A bounded counter cannot expire and cannot be a map
 * value.
 */
public interface BoundedCounter extends Watchable<Long>, Conditional<Long> {

  /**
   * Adds an amount and gives this node the rights to subtract it.
   *
   * @param amount a positive amount
   * @return the new value on this node
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long add(long amount);

  /** Asynchronous version of {@link #add}. */
  CompletionStage<Long> addAsync(long amount);

  /**
   * Subtracts an amount and spends the same number of rights.
   *
   * @param amount a positive amount
   * @return the new value on this node
   * @throws MisoException.InsufficientRights if this node and its reachable peers have too few
   *     rights; the subtraction is not applied, now or later
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long subtract(long amount);

  /** Asynchronous version of {@link #subtract}. */
  CompletionStage<Long> subtractAsync(long amount);

  /**
   * Like {@link #subtract}, but returns false instead of throwing {@link
   * MisoException.InsufficientRights}.
   *
   * @param amount a positive amount
   * @return whether the amount was subtracted
   */
  default boolean trySubtract(long amount) {
    try {
      subtract(amount);
      return true;
    } catch (MisoException.InsufficientRights e) {
      return false;
    }
  }

  /**
   * Asynchronous version of {@link #trySubtract}. In a batch, a lack of rights still rejects the
   * whole batch.
   */
  default CompletionStage<Boolean> trySubtractAsync(long amount) {
    return subtractAsync(amount).thenApply(left -> true).exceptionally(failure -> {
      if (failure.getCause() instanceof MisoException.InsufficientRights) {
        return false;
      }
      throw new CompletionException(failure.getCause());
    });
  }

  /**
   * Transfers rights from this node to another node without changing the value. The recipient can
   * spend them once the change has been replicated to it.
   *
   * <p>Most programs do not need this method, because nodes request rights automatically.
   *
   * @param node the recipient's name, or its id of 32 hex digits, as in {@link NodeInfo}
   * @param amount a positive amount
   * @throws MisoException.InsufficientRights if this node has too few rights
   * @throws MisoException.InvalidRequest if the recipient is this node or is unknown
   */
  void transfer(String node, long amount);

  /** Asynchronous version of {@link #transfer}. */
  CompletionStage<@Nullable Void> transferAsync(String node, long amount);

  /**
   * Divides the rights evenly among the nodes that run the function, so that each can subtract its
   * share during a network partition.
   *
   * @return this node's rights afterwards
   */
  default long spread() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #spread}. */
  default CompletionStage<Long> spreadAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Like {@link #spread}, and from then on all nodes restore the balance as rights are added and
   * spent.
   *
   * @return this node's rights afterwards
   */
  default long spreadContinuously() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #spreadContinuously}. */
  default CompletionStage<Long> spreadContinuouslyAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Ends {@link #spreadContinuously} on all nodes. The rights stay where they are. */
  default void stopSpreading() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #stopSpreading}. */
  default CompletionStage<@Nullable Void> stopSpreadingAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Returns the amount that this node can subtract without contacting its peers. It is at most the
   * counter's value. A node gains rights by adding to the counter or by receiving them from a peer.
   *
   * @throws MisoException.InvalidRequest if the node runs an older release without this operation
   * @throws MisoException.OutOfRange if the rights do not fit in 64 bits
   */
  default long getRights() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #getRights}. */
  default CompletionStage<Long> getRightsAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Returns the value on this node, which is the sum of all nodes' rights. A counter that was never
   * written or was deleted has the value 0.
   *
   * @throws MisoException.OutOfRange if the value does not fit in 64 bits
   */
  long getValue();

  /** Asynchronous version of {@link #getValue}. */
  CompletionStage<Long> getValueAsync();
}
