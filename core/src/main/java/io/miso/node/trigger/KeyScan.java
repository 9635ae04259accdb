package io.miso.node.trigger;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.List;

/** Finds the selected keys whose replicas or receipts have changed since a point, a page at a time. It reads the disk, and may find a key twice. */
final class KeyScan {
  static final int PAGE_KEYS = 1_000;
  static final int PAGE_WORK = 5_000;

  private final Selection selection;
  private final Since since;
  private final ChangeCursor replicas;
  private final ChangeCursor receipts;

  KeyScan(TriggerScope scope, Selection selection, Ledger ledger, Since since) {
    this.selection = selection;
    this.since = since;
    this.replicas = ChangeCursor.ofAll(
        scope.table, selection.function, selection.prefixes(), since.number(), scope.nowMs());
    this.receipts = ledger.changesAbove(since.number());
  }

  boolean isDone() {
    return replicas.isDone() && receipts.isDone();
  }

  /** Returns the next page, which may be empty. */
  List<ChangedKeys.Change> next() {
    boolean isOfReceipts = replicas.isDone();
    List<ChangedKeys.Change> page = new ArrayList<>();
    for (CrdtKey found : (isOfReceipts ? receipts : replicas).next(PAGE_KEYS, PAGE_WORK)) {
      Key key = isOfReceipts ? Key.ofReceipt(found.name()) : Key.of(found);
      if (key != null && selection.contains(key)) {
        page.add(new ChangedKeys.Change(key, found.type() == CrdtType.LOG, since));
      }
    }
    return page;
  }
}
