package io.miso.node.query;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.table.ChangeListeners;
import io.miso.node.engine.table.ChangeListeners.Cause;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.CrdtKey;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The followed documents of one function whose changes have not been handled yet, and its index definitions. It lists each once, up to a limit. Thread-safe. */
final class ChangedDocuments implements ChangeListeners.Listener {
  static final int MAX_LISTED = 20_000;

  private final Runnable wake;
  private final Set<CrdtKey> listed = new LinkedHashSet<>();
  private volatile Set<String> names = Set.of();
  private long taken;
  private boolean hasOverflowed;

  /** @param wake runs when the list stops being empty, and must only send a message */
  ChangedDocuments(Runnable wake) {
    this.wake = wake;
  }

  void follow(Set<String> documentNames) {
    names = Set.copyOf(documentNames);
  }

  /** No commit lists a change without a number, so it ignores the limit. */
  @Override
  public void changing(CrdtHandle replica, CrdtKey key, Cause cause) {
    if (cause == Cause.UNNUMBERED
        && key.type() == CrdtType.DOCUMENT
        && names.contains(key.name())) {
      add(key, Integer.MAX_VALUE);
    }
  }

  @Override
  public void changed(CrdtKey key) {
    if (key.object().isIndexes()) {
      add(IndexDefinition.keyOf(key.object().function()), Integer.MAX_VALUE);
    } else if (names.contains(key.name())) {
      // Another type under the name can hide the document, or stop hiding it.
      add(new CrdtKey(key.object(), key.name(), CrdtType.DOCUMENT), MAX_LISTED);
    }
  }

  @Override
  public void dropped(CrdtKey key) {
    changed(key);
  }

  private synchronized void add(CrdtKey key, int maxListed) {
    if (listed.size() >= maxListed) {
      hasOverflowed |= !listed.contains(key);
    } else if (listed.add(key) && listed.size() == 1) {
      wake.run();
    }
  }

  /** Removes and returns the oldest key; null if there is none. */
  synchronized @Nullable CrdtKey take() {
    Iterator<CrdtKey> oldest = listed.iterator();
    if (!oldest.hasNext()) {
      return null;
    }
    CrdtKey key = oldest.next();
    oldest.remove();
    taken++;
    return key;
  }

  /** Returns a mark for {@link #hasTaken}. */
  synchronized long mark() {
    return taken + listed.size();
  }

  /** Returns true if the keys that were listed at a mark have been taken. */
  synchronized boolean hasTaken(long mark) {
    return taken >= mark;
  }

  synchronized boolean isEmpty() {
    return listed.isEmpty();
  }

  /** Returns true if changes are missing from the list. */
  synchronized boolean hasOverflowed() {
    return hasOverflowed;
  }

  synchronized boolean takeOverflow() {
    boolean had = hasOverflowed;
    hasOverflowed = false;
    return had;
  }
}
