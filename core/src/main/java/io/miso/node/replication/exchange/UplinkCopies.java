package io.miso.node.replication.exchange;

import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteLink;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replicas for the other end of an uplink. Fetches and scans read through this view, so for them the objects outside the grant do not exist. */
final class UplinkCopies extends TableCopies {
  private final SiteLink link;

  UplinkCopies(CrdtTable table, SiteLink link) {
    super(table);
    this.link = link;
  }

  @Override
  public boolean maySend(ObjectKey object) {
    return link.maySend(object);
  }

  @Override
  public boolean hides(Covered covered) {
    return !maySend(covered.object());
  }

  private boolean isGranted(CrdtKey key) {
    return link.grant().mayRead(key.object());
  }

  @Override
  public @Nullable Copy of(CrdtKey key) {
    return isGranted(key) ? super.of(key) : null;
  }

  @Override
  public Outbox.@Nullable Snapshot snapshot(CrdtKey key) {
    return maySend(key.object()) ? super.snapshot(key) : Outbox.Snapshot.nothing(key);
  }

  @Override
  public @Nullable Published peek(CrdtKey key) {
    return isGranted(key) ? super.peek(key) : null;
  }

  @Override
  public boolean isHere(CrdtKey key) {
    return isGranted(key) && super.isHere(key);
  }

  @Override
  public boolean isTombstone(CrdtKey key) {
    return isGranted(key) && super.isTombstone(key);
  }

  @Override
  public List<Copy> ofObject(ObjectKey object) {
    return maySend(object) ? super.ofObject(object) : List.of();
  }

  @Override
  public List<Copy> asked(CrdtAddress address) {
    return maySend(Frames.object(address)) ? super.asked(address) : List.of();
  }

  @Override
  public boolean areSaved(CrdtAddress asked) {
    return !maySend(Frames.object(asked)) || super.areSaved(asked);
  }

  @Override
  public boolean areOwnChangesSaved(CrdtAddress asked) {
    // The other end reaches the nodes behind this one only through it.
    return areSaved(asked);
  }

  @Override
  public ChangeCursor changes(String function, ChangeCursor.Selection selection, long nowMs) {
    Prefixes prefixes = link.grant().covers(function) ? link.outgoing() : Prefixes.NONE;
    return ChangeCursor.of(table, function, prefixes, selection, nowMs);
  }
}
