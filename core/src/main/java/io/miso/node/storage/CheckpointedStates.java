package io.miso.node.storage;

import io.miso.crdt.Crdt;
import io.miso.crdt.PagedState;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.checkpoint.Checkpoint;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.pages.StoredPages;
import io.miso.node.storage.store.KeyRange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Reads the checkpointed states of a life a page at a time, by object and name. It skips damaged ones. */
final class CheckpointedStates implements Iterator<Map.Entry<CrdtKey, Crdt<?>>> {
  private static final int NAMES_PER_PAGE = 16;

  private record Page(
      List<Map.Entry<CrdtKey, Crdt<?>>> states, @Nullable KeyRange rest) {}

  private final Storage storage;
  private final Checkpoints checkpoints;
  private final Queue<Map.Entry<CrdtKey, Crdt<?>>> states = new ArrayDeque<>();
  private @Nullable KeyRange rest;

  CheckpointedStates(Storage storage, Checkpoints checkpoints) {
    this.storage = storage;
    this.checkpoints = checkpoints;
    this.rest = checkpoints.keys.all(Keys.Family.STATE);
  }

  @Override
  public boolean hasNext() {
    while (states.isEmpty() && rest != null) {
      KeyRange range = rest;
      Page page = storage.read(() -> read(range));
      states.addAll(page.states());
      rest = page.rest();
    }
    return !states.isEmpty();
  }

  @Override
  public Map.Entry<CrdtKey, Crdt<?>> next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return states.remove();
  }

  private Page read(KeyRange range) throws IOException {
    Scans.Page names = Scans.page(checkpoints.store, range, NAMES_PER_PAGE);
    List<Map.Entry<CrdtKey, Crdt<?>>> found = new ArrayList<>();
    for (Map.Entry<byte[], byte[]> name : names.entries()) {
      for (Checkpoint each : Checkpoint.decode(Keys.nameOf(name.getKey()), name.getValue())) {
        if (!each.isDamaged()) {
          read(each).ifPresent(state -> found.add(Map.entry(each.key(), state)));
        }
      }
    }
    return new Page(found, names.rest());
  }

  /** A state outlives the pages of its life. It fits into the heap, because the release that wrote it had no pages. The page store reports a lost one. */
  private Optional<Crdt<?>> read(Checkpoint checkpoint) throws IOException {
    Crdt<?> state = checkpoints.load(checkpoint).state();
    return Optional.ofNullable(PagedState.appliesTo(state) ? StoredPages.copyToHeap(state) : state);
  }
}
