package io.miso.node.operation;

import java.util.List;
import java.util.Optional;

/**
 * One page of an object's CRDTs.
 *
 * @param crdts sorted by the code points of their names
 * @param next the cursor for the next page, which may turn out to be empty; absent on the last page
 * @param hidden the values that a type conflict hides under the names of this page
 */
public record NamePage(List<CrdtKey> crdts, Optional<String> next, List<CrdtKey> hidden) {
  /** The largest page size. */
  public static final int MAX_SIZE = 10_000;

  public NamePage {
    crdts = List.copyOf(crdts);
    hidden = List.copyOf(hidden);
  }

  /** Creates a page without type conflicts. */
  public NamePage(List<CrdtKey> crdts, Optional<String> next) {
    this(crdts, next, List.of());
  }

  /** Returns the CRDT of this page that has a name. */
  public Optional<CrdtKey> find(String name) {
    return crdts.stream().filter(key -> key.name().equals(name)).findFirst();
  }
}
