package io.miso.node.engine;

import io.miso.crdt.Crdt;
import io.miso.node.engine.replica.CrdtCommand;
import io.miso.node.engine.replica.CrdtCommand.Operation;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What is left of the CRDTs of one object that were deleted. Their copies have no core: the object answers for them, and they go once nobody can bring back
 * what was deleted (docs/adr/0014-what-deletions-leave.md). What sessions did to copies that went is kept as long as a client may ask for its results again: a name that
 * is used again goes on from it.
 */
final class Leftovers {
  private final ObjectScope scope;
  private final ObjectNames names;
  private final Map<CrdtKey, SessionRecords> records = new HashMap<>();
  private final int mostRecords;

  /** @param mostRecords of copies; no further one is to go before its clients have confirmed their results */
  Leftovers(ObjectScope scope, ObjectNames names, int mostRecords) {
    this.scope = scope;
    this.names = names;
    this.mostRecords = mostRecords;
  }

  /**
   * Whether a command needs no core; then it is done with.
   *
   * @param copy null where there is none
   */
  boolean takes(CrdtKey key, @Nullable CrdtHandle copy, CrdtCommand command) {
    if (command instanceof CrdtCommand.OfSession ofSession) {
      SessionRecords known = copy == null ? records.get(key) : copy.sessions();
      if (known != null) {
        ofSession.to(known);
        if (copy == null && !known.areAwaited()) {
          records.remove(key);
        }
      }
      return true;
    }
    if (command instanceof CrdtCommand.Join join && isNoNews(key, copy, join.state())) {
      join.receipt().joined();
      return true;
    }
    return false;
  }

  private boolean isNoNews(CrdtKey key, @Nullable CrdtHandle copy, Crdt<?> theirs) {
    if (copy == null) {
      return scope.collected().isNoNews(key, theirs) || hasExpired(theirs);
    }
    Crdt<?> state = copy.published().state();
    return Crdt.join(state, theirs).equals(state);
  }

  /** Returns true if the whole state has expired, and no peer needs it as a tombstone. */
  private boolean hasExpired(Crdt<?> theirs) {
    return theirs.expires() && theirs.cleared(scope.copies().clock().millis()).isEmpty();
  }

  /** Whether some of an operation was done before, so that it is answered from a record whatever there is room for. */
  boolean knows(CrdtKey key, @Nullable CrdtHandle copy, Operation operation) {
    @Nullable SessionRecords known = copy == null ? records.get(key) : copy.sessions();
    return known != null
        && operation instanceof Operation.Perform perform
        && known.haveSomeOf(perform.steps());
  }

  /** A copy gets a core that did not have any; it takes the place of the one before it. */
  void started(CrdtHandle copy) {
    @Nullable SessionRecords before = records.remove(copy.key());
    if (before != null) {
      copy.goOnFrom(before);
    }
  }

  /** Returns true if a client may still request results of a dropped replica. */
  boolean hasResults() {
    return !records.isEmpty();
  }

  /** Whether a copy that has no core any more may go at once. */
  boolean mayGoAtOnce(CrdtHandle copy) {
    return copy.isOnlyHere() && hasRoomFor(copy);
  }

  /** Drops those of these copies that are needed no more. */
  void collect(List<CrdtHandle> copies, Consumer<CrdtHandle> drop) {
    Holders holders = scope.replication().holders(copies.get(0).key().object().function());
    for (CrdtHandle copy : copies) {
      if (!copy.isStarted()
          && names.get(copy.key().name()).handles.get(copy.key().type()) == copy
          && scope.leftovers().mayGo(copy, holders)
          && hasRoomFor(copy)) {
        drop.accept(copy);
      }
    }
  }

  private boolean hasRoomFor(CrdtHandle copy) {
    // What is here alone would not be on disk.
    boolean mayKeepHere = records.size() < mostRecords && !scope.durability().isStrict();
    return mayKeepHere || !copy.sessions().areAwaited();
  }

  /** A copy is no more. */
  void dropped(CrdtHandle copy) {
    if (copy.sessions().areAwaited()) {
      records.put(copy.key(), copy.sessions());
    }
    if (copy.isShared()) {
      scope.collected().dropped(copy.key(), copy.published().state(), copy.hasContent());
    }
  }

  /** A session is over: what is recorded of it goes. */
  void over(CrdtCommand.SessionOver session) {
    // One that had no core when those were told may have one now.
    names
        .copies()
        .filter(copy -> copy.hasSessions() && !copy.tell(session))
        .forEach(copy -> session.to(copy.sessions()));
    records.values().removeIf(ofCopy -> {
      session.to(ofCopy);
      return !ofCopy.areAwaited();
    });
  }
}
