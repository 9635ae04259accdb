package io.miso.crdt.page;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The marking phase of a {@link PageFile}'s garbage collection. It reads only branches and patches. Not thread-safe. */
public final class ReachablePages {

  private static final int IDS_PER_BLOCK = 1_024;

  private final PageFile file;
  private final long endNumber;
  private final NavigableMap<Long, BitSet> blocks = new TreeMap<>();
  private final Deque<PageLink> unreadParents = new ArrayDeque<>();
  private long storedBytes;

  ReachablePages(PageFile file, long endNumber) {
    this.file = file;
    this.endNumber = endNumber;
  }

  /** Also keeps the pages of a saved tree. */
  public void add(PageTree tree) {
    if (tree.size() > 0) {
      add(requireNonNull(file.linkTo(tree.root)));
    }
  }

  void add(PageLink link) {
    BitSet block = blocks.computeIfAbsent(link.id() / IDS_PER_BLOCK, same -> new BitSet());
    int bit = (int) (link.id() % IDS_PER_BLOCK);
    if (block.get(bit)) {
      return;
    }
    block.set(bit);
    storedBytes += link.ownBytes();
    if (link.hasChildren()) {
      unreadParents.push(link);
    }
  }

  /** Marks all descendants. Only then are the results valid. */
  public void complete() throws IOException {
    while (!unreadParents.isEmpty()) {
      file.readChildren(unreadParents.pop()).forEach(this::add);
    }
  }

  /** Returns the first id that was unused when the search began, in the {@linkplain PageIds#RANGES range} of another. */
  public long endId(long id) {
    return PageIds.inRangeOf(id, endNumber);
  }

  /** Returns the lowest id of a reachable page from an id on, or its {@link #endId}. */
  public long nextReachable(long from) {
    long endId = endId(from);
    assert unreadParents.isEmpty() : "the search is incomplete";
    for (Map.Entry<Long, BitSet> block : blocks.tailMap(from / IDS_PER_BLOCK).entrySet()) {
      long first = block.getKey() * IDS_PER_BLOCK;
      int bit = block.getValue().nextSetBit((int) Math.max(0, from - first));
      if (bit >= 0) {
        return Math.min(endId, first + bit);
      }
    }
    return endId;
  }

  public long storedBytes() {
    return storedBytes;
  }
}
