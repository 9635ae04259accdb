package io.miso.node.replication.peer;

import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.antientropy.DigestTable;
import io.miso.node.replication.antientropy.Reconciliation;
import io.miso.node.replication.digest.CopyDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What came of a comparison, and what a test says of the peer. */
public final class RecordedView implements Reconciliation.View {
  public final Set<CrdtKey> onTheirWay = new HashSet<>();
  public final Set<CrdtKey> known = new HashSet<>();
  public final List<CrdtKey> repaired = new ArrayList<>();
  public final List<CrdtKey> same = new ArrayList<>();

  @Override
  public boolean isOnItsWay(CopyDigest copy) {
    return onTheirWay.contains(copy.key());
  }

  @Override
  public boolean isKnown(CopyDigest copy) {
    return known.contains(copy.key());
  }

  @Override
  public void repair(CopyDigest copy) {
    repaired.add(copy.key());
  }

  @Override
  public void same(CopyDigest copy) {
    same.add(copy.key());
  }

  @Override
  public void same(DigestTable table, long first, long last) {
    table.within(first, last, Long.MAX_VALUE).forEach(entry -> entry.copies().forEach(this::same));
  }
}
