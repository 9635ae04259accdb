package io.miso.node.inspection;

import io.miso.node.engine.table.HeapEstimate;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.state.Inventory;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * The largest CRDTs in a sample of an object.
 *
 * @param crdts the largest first
 * @param examined the number of CRDTs in the sample
 * @param isComplete whether the sample is the whole object
 */
public record Largest(List<Sized> crdts, int examined, boolean isComplete) {

  /** The length of the name counts too. Equal sizes are ordered by name, so that the list does not change between two passes. */
  private static final Comparator<Sized> LARGEST_FIRST = Comparator.comparingLong(
          (Sized each) -> each.heapBytes() + each.key().name().length())
      .reversed()
      .thenComparing(each -> each.key().name());

  /**
   * A CRDT with its size.
   *
   * @param heapBytes as in {@link Footprint}
   */
  public record Sized(CrdtKey key, long heapBytes) {}

  static Largest of(Inventory inventory, ObjectKey object, int maxNames, int most) {
    Queue<Sized> kept = new PriorityQueue<>(LARGEST_FIRST.reversed());
    int[] examined = {0};
    boolean isComplete = inventory.sample(object, maxNames, (key, state) -> {
      examined[0]++;
      kept.add(new Sized(key, HeapEstimate.of(state)));
      if (kept.size() > most) {
        kept.remove();
      }
    });
    return new Largest(kept.stream().sorted(LARGEST_FIRST).toList(), examined[0], isComplete);
  }
}
