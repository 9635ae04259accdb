package io.miso.node.engine;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.CrdtCommand.Operation;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.types.UpdateRules;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Step;
import io.miso.node.operation.Update;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Copies of one object that were read and that nobody has written, so that the next read need not ask peers again. They have no actor
 * and count towards no limit; the oldest is forgotten where they become too many, and nothing is lost with it.
 */
final class Unwritten {
  private final CrdtTable table;
  private final ObjectNames names;
  private final int most;
  private final Set<CrdtHandle> handles = new LinkedHashSet<>();

  Unwritten(CrdtTable table, ObjectNames names, int most) {
    this.table = table;
    this.names = names;
    this.most = most;
  }

  /** Whether an operation leaves a copy that nobody has written as it is. */
  static boolean leavesEmpty(CrdtType type, Operation operation) {
    if (operation instanceof Operation.Perform perform) {
      return perform.steps().areLooks();
    }
    @Nullable Update update = operation.update();
    return update == null || !UpdateRules.writes(type, update);
  }

  /** The one step of an operation; null where it may have several, of which some can be done. */
  static @Nullable Step only(Operation operation) {
    @Nullable Update update = operation.update();
    return update == null ? null : new Step.Change(update);
  }

  /** What such an operation is answered. */
  static Outcome answer(CrdtHandle handle, Operation operation) {
    @Nullable Update update = operation.update();
    if (update != null) {
      if (!UpdateRules.accepts(handle.published().state(), update)) {
        return UpdateRules.notOf(handle.key().type(), update);
      }
      if (update instanceof Update.Delete) {
        return new Done(handle.published().shown());
      }
    }
    return handle.slot().answersFor(handle.key().type())
        ? new Done(handle.published().shown())
        : handle.otherType();
  }

  /** The copy of a CRDT that is not started; a new one where it was not read before. */
  CrdtHandle get(CrdtKey key, Function<CrdtKey, CrdtHandle> fresh) {
    ObjectNames.ByType ofName = names.get(key.name()).unwritten;
    CrdtHandle known = ofName.get(key.type());
    if (known != null) {
      return known;
    }
    CrdtHandle handle = fresh.apply(key);
    ofName.put(handle);
    handles.add(handle);
    table.putUnwritten(handle);
    if (handles.size() > most) {
      forget(handles.iterator().next());
    }
    return handle;
  }

  private void forget(CrdtHandle oldest) {
    handles.remove(oldest);
    table.removeUnwritten(oldest);
    names.get(oldest.key().name()).unwritten.remove(oldest);
    names.forgetUnknown(oldest.key().name());
  }

  /** It gets an actor, and stays in the table. */
  void started(CrdtHandle handle) {
    handles.remove(handle);
  }

  /** Returns true if a client has read one of these names since the last call. */
  boolean wereRead() {
    boolean read = false;
    for (CrdtHandle handle : handles) {
      read |= !handle.endsUse();
    }
    return read;
  }

  /** What peers have may have changed unseen. */
  void clear() {
    handles.forEach(table::removeUnwritten);
    handles.clear();
  }
}
