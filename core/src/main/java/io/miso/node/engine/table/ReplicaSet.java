package io.miso.node.engine.table;

import java.util.Iterator;

/** A set of replicas that takes a few bytes for each, and never resizes all at once. Its iterator tolerates changes, and may return removed replicas. Not thread-safe. */
public final class ReplicaSet implements Iterable<CrdtHandle> {
  private final NameTable<CrdtHandle> table = new NameTable<>();

  public void add(CrdtHandle replica) {
    remove(replica);
    table.add(replica);
  }

  public void remove(CrdtHandle replica) {
    table.replace(replica, null);
  }

  @Override
  public Iterator<CrdtHandle> iterator() {
    return table.iterator();
  }
}
