package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import java.util.List;

/** Storage's part in the repair of collections that have lost pages (docs/adr/0058-pages.md). Thread-safe. Only {@link #repair} blocks. */
public interface LostPages {
  /** For a store without pages. */
  LostPages NONE = new LostPages() {
    @Override
    public List<CrdtKey> suspects() {
      return List.of();
    }

    @Override
    public List<CrdtKey> postponed() {
      return List.of();
    }

    @Override
    public Crdt<?> takeUnappliedContext(CrdtKey key) {
      return key.type().empty();
    }

    @Override
    public void onSuspect(Runnable listener) {
      // There will be none.
    }

    @Override
    public Verdict repair(CrdtKey key, Crdt<?> state) {
      throw new IllegalStateException(key + " has no pages");
    }

    @Override
    public void resolved(CrdtKey key) {
      throw new IllegalStateException(key + " is no suspect");
    }

    @Override
    public void markLost(CrdtHandle replica) {
      throw new IllegalStateException(replica.key() + " has no pages");
    }
  };

  /** The result of a repair. */
  sealed interface Verdict permits Repaired, Failure {}

  /**
   * A state whose pages can all be read.
   *
   * @param delta the journal's changes that the start could not apply; usually empty
   */
  record Repaired(Crdt<?> state, Crdt<?> delta) implements Verdict {}

  enum Failure implements Verdict {
    /** Dots are missing, so only a peer can restore the collection. */
    LOST,
    /** The disk is full or fails. A later attempt may succeed. */
    POSTPONED
  }

  /** Returns the collections of which a page may be lost. */
  List<CrdtKey> suspects();

  /** Returns the suspects whose latest repair was {@linkplain Failure#POSTPONED postponed}. */
  List<CrdtKey> postponed();

  /** Returns and forgets a state without content that has observed the journal's changes which the start could not apply. It outlasts {@link #resolved}. */
  Crdt<?> takeUnappliedContext(CrdtKey key);

  /** Sets the action that runs after each new suspect. It must only send a message. */
  void onSuspect(Runnable listener);

  /** Reads all pages of a suspect's latest state, and rebuilds its indexes if necessary. */
  Verdict repair(CrdtKey key, Crdt<?> state);

  /** Removes a suspect that is repaired, lost or gone. */
  void resolved(CrdtKey key);

  /** Has the next commit mark a replica in memory as damaged. It must not change until {@link StoredReplicas#discard}. */
  void markLost(CrdtHandle replica);
}
