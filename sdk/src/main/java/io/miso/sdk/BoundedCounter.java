package io.miso.sdk;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A counter that is never below 0, on any node, whatever the connections do. Adding gives the node as many <i>rights</i> as the amount;
 * subtracting spends them. A node that has not enough asks others for some, and busy ones do so before they run out. It refuses where those that it reaches have
 * not enough either, within half a second, though the value may be above the amount: what is with nodes that are cut off cannot be subtracted elsewhere.
 *
 * <p>Rights are lost with a node that crashes for good, and with the memory of one that does; the value still counts them, until the counter is deleted. A
 * node that leaves in order hands them over. A deletion wins over changes made elsewhere at the same time.
 *
 * <p>Amounts are above 0; 0 and below end in {@link MisoException.InvalidRequest}. Sums are exact: nothing wraps. A map cannot hold it.
 */
public interface BoundedCounter extends Watchable<Long> {

  /**
   * Adds an amount, and gives this node the rights to subtract it.
   *
   * @param amount above 0
   * @return the value on this node after the addition
   * @throws MisoException.OutOfRange if it does not fit 64 bits
   */
  long add(long amount);

  /** {@link #add} without waiting. */
  CompletionStage<Long> addAsync(long amount);

  /**
   * Subtracts an amount.
   *
   * @param amount above 0
   * @return the value on this node after the subtraction
   * @throws MisoException.InsufficientRights if the rights of this node and of those that it reaches are not enough; nothing is subtracted later
   * @throws MisoException.OutOfRange if the value does not fit 64 bits
   */
  long subtract(long amount);

  /** {@link #subtract} without waiting. */
  CompletionStage<Long> subtractAsync(long amount);

  /**
   * Gives rights of this node to another one, which can use them once the change has reached it. That node must have added to the counter
   * before, and this one must have heard of it. The value stays as it is. There is seldom a need: nodes ask for what they lack.
   *
   * @param nodeId 32 hex digits, as in {@link NodeInfo}
   * @param amount above 0
   * @throws MisoException.InsufficientRights if the rights of this node do not reach
   * @throws MisoException.InvalidRequest if the node is this one, or has not added to the counter as far as this one knows
   */
  void transfer(String nodeId, long amount);

  /** {@link #transfer} without waiting. */
  CompletionStage<@Nullable Void> transferAsync(String nodeId, long amount);

  /**
   * How much this node may subtract without asking others: at most the value, and above 0 where it was given some or has added.
   *
   * @throws MisoException.InvalidRequest if the node is of a release that does not tell
   * @throws MisoException.OutOfRange if it does not fit 64 bits
   */
  default long getRights() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** {@link #getRights} without waiting. */
  default CompletionStage<Long> getRightsAsync() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * The value on this node: the rights of all nodes together; 0 if never written, or deleted.
   *
   * @throws MisoException.OutOfRange if it does not fit 64 bits
   */
  long getValue();

  /** {@link #getValue} without waiting. */
  CompletionStage<Long> getValueAsync();
}
