package io.miso.crdt;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.SortedMap;

/**
 * An immutable list of distinct items in their natural order. It is stored in blocks, and a change
 * copies only the blocks that it affects.
 */
final class SortedBlocks extends AbstractList<Object> implements RandomAccess {

  private static final int BLOCK = 512;

  private final Object[][] blocks; // no block is empty
  private final int[] starts; // the index of each block's first item
  private final int size;

  private SortedBlocks(List<Object[]> blocks) {
    this.blocks = blocks.toArray(new Object[0][]);
    this.starts = new int[this.blocks.length];
    int before = 0;
    for (int i = 0; i < starts.length; i++) {
      starts[i] = before;
      before += this.blocks[i].length;
    }
    this.size = before;
  }

  /** Builds a list from sorted items. */
  static SortedBlocks of(Object[] sorted) {
    List<Object[]> blocks = new ArrayList<>();
    cut(sorted, blocks);
    return new SortedBlocks(blocks);
  }

  @Override
  public Object get(int index) {
    int found = Arrays.binarySearch(starts, index);
    int block = found < 0 ? -found - 2 : found;
    return blocks[block][index - starts[block]];
  }

  @Override
  public int size() {
    return size;
  }

  /** Adds the items that are mapped to true, and removes those mapped to false. */
  SortedBlocks with(SortedMap<Object, Boolean> changes) {
    List<Object[]> changed = new ArrayList<>(blocks.length + 1);
    SortedMap<Object, Boolean> rest = changes;
    int next = 0;
    while (!rest.isEmpty() && blocks.length > 0) {
      int block = block(rest.firstKey());
      changed.addAll(Arrays.asList(blocks).subList(next, block));
      next = block + 1;
      boolean isLast = next == blocks.length;
      cut(merged(blocks[block], isLast ? rest : rest.headMap(blocks[next][0])), changed);
      rest = isLast ? rest.headMap(rest.firstKey()) : rest.tailMap(blocks[next][0]);
    }
    if (blocks.length == 0) {
      cut(merged(new Object[0], rest), changed);
    }
    changed.addAll(Arrays.asList(blocks).subList(next, blocks.length));
    return new SortedBlocks(changed);
  }

  /** Returns the index of the block that has or would have an item. */
  @SuppressWarnings("unchecked") // all items have one class
  private int block(Object item) {
    int low = 0;
    int high = blocks.length - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (((Comparable<Object>) blocks[middle][0]).compareTo(item) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private static Object[] merged(Object[] block, SortedMap<Object, Boolean> changes) {
    Object[] merged = new Object[block.length + changes.size()];
    int from = 0;
    int used = 0;
    for (Map.Entry<Object, Boolean> change : changes.entrySet()) {
      int found = Arrays.binarySearch(block, from, block.length, change.getKey());
      int until = found < 0 ? -found - 1 : found;
      System.arraycopy(block, from, merged, used, until - from);
      used += until - from;
      from = found < 0 ? until : until + 1;
      if (change.getValue()) {
        merged[used++] = change.getKey();
      }
    }
    System.arraycopy(block, from, merged, used, block.length - from);
    return Arrays.copyOf(merged, used + block.length - from);
  }

  private static void cut(Object[] sorted, List<Object[]> blocks) {
    if (sorted.length > 0 && sorted.length <= 2 * BLOCK) {
      blocks.add(sorted);
      return;
    }
    for (int from = 0; from < sorted.length; from += BLOCK) {
      blocks.add(Arrays.copyOfRange(sorted, from, Math.min(from + BLOCK, sorted.length)));
    }
  }
}
