package io.miso.node.engine.table;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Objects by their id, at a few bytes each. One thread at a time writes; any thread reads. */
public final class ObjectTable implements Iterable<ObjectReplicas> {
  private final NameTable<ObjectReplicas> table = new NameTable<>();

  /** Null unless the table has one object. Many functions use only their default object, whose id is slow to hash. */
  private volatile @Nullable ObjectReplicas only;

  public @Nullable ObjectReplicas get(String id) {
    ObjectReplicas likely = only;
    return likely != null && likely.hasName(id) ? likely : table.get(id, NameTable.hashOfId(id));
  }

  /** Adds an object whose id is not present. */
  public void add(ObjectReplicas object) {
    assert get(object.key().objectId()) == null : object.key() + " is open twice";
    table.add(object);
    updateOnly();
  }

  /** Returns false if this instance is not present, even if a later one has its id. */
  public boolean remove(ObjectReplicas object) {
    int before = table.size();
    table.replace(object, null);
    updateOnly();
    return table.size() < before;
  }

  private void updateOnly() {
    only = table.size() == 1 ? table.iterator().next() : null;
  }

  /** Only the writer may call this. */
  public boolean isEmpty() {
    return table.isEmpty();
  }

  /** The iterator tolerates changes, and may return objects that were removed meanwhile. */
  @Override
  public Iterator<ObjectReplicas> iterator() {
    return table.iterator();
  }
}
