package io.miso.node.storage;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.PagedState;
import io.miso.crdt.page.PageCache;
import io.miso.crdt.page.PageFile;
import io.miso.crdt.page.PageMedium;
import io.miso.crdt.page.PageTree;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.pages.PageRoot;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the keys of a checkpoint's pages, for tests that damage them. Parents precede their children. */
public final class StoredPageKeys implements PageMedium {
  private final KeyValueStore store;
  private final CrdtKey key;
  private final List<byte[]> found = new ArrayList<>();

  private StoredPageKeys(KeyValueStore store, CrdtKey key) {
    this.store = store;
    this.key = key;
  }

  public static List<byte[]> ofDots(KeyValueStore store, CrdtKey key) throws IOException {
    return new StoredPageKeys(store, key).find(PagedState::dotTrees);
  }

  public static List<byte[]> ofIndexes(KeyValueStore store, CrdtKey key) throws IOException {
    return new StoredPageKeys(store, key)
        .find(state -> state.trees().stream()
            .filter(tree -> !state.dotTrees().contains(tree))
            .toList());
  }

  private List<byte[]> find(Function<PagedState, List<PageTree>> trees) throws IOException {
    PageRoot root = requireNonNull(
        requireNonNull(new Checkpoints(store, 0).find(key)).parts().pages());
    PageFile file = new PageFile(this, PageCache.SHARED, root.nextId());
    for (PageTree tree : trees.apply(
        PagedState.of(PagedState.open(key.type().empty(), root.links().toByteArray(), file)))) {
      file.verify(tree);
    }
    return found;
  }

  @Override
  public byte @Nullable [] read(long id) throws IOException {
    byte[] page = new Keys(0).pages(key).of(id);
    found.add(page);
    return store.get(page);
  }

  @Override
  public void write(Map<Long, byte[]> pages, long nextNumber, long storedBytes) {
    throw new AssertionError("a search writes");
  }

  @Override
  public RuntimeException unreadable(IOException cause) {
    return new UncheckedIOException(cause);
  }

  @Override
  public void spilled() {
    throw new AssertionError("a search writes");
  }

  @Override
  public void spillFailed(IOException cause) {
    throw new AssertionError("a search writes", cause);
  }
}
