package io.miso.node.replication.exchange;

import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteLink;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The replicas for the other end of an uplink. Fetches and scans read through this view, so for them the CRDTs outside the grant do not exist. */
final class UplinkCopies extends TableCopies {
  private final SiteLink link;

  UplinkCopies(CrdtTable table, BooleanSupplier knowsDocuments, SiteLink link) {
    super(table, knowsDocuments);
    this.link = link;
  }

  @Override
  public boolean maySend(ObjectKey object, String name) {
    return super.maySend(object, name) && link.maySend(object, name);
  }

  @Override
  public boolean maySend(CrdtKey key) {
    return super.maySend(key) && link.maySend(key);
  }

  @Override
  public boolean isShared(ObjectKey object, String name) {
    return isReplicated(object.function()) && link.grant().mayRead(object, name);
  }

  private boolean isGranted(CrdtKey key) {
    return isReplicated(key.object().function()) && link.grant().mayRead(key);
  }

  @Override
  public @Nullable Copy of(CrdtKey key) {
    return isGranted(key) ? super.of(key) : null;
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
  public boolean areSaved(CrdtAddress asked) {
    return !isShared(Frames.object(asked), asked.getName()) || super.areSaved(asked);
  }

  @Override
  public boolean areOwnChangesSaved(CrdtAddress asked) {
    // The other end reaches the nodes behind this one only through it.
    return areSaved(asked);
  }

  @Override
  Prefixes outgoing(String function) {
    return isReplicated(function) && link.grant().covers(function)
        ? link.outgoing()
        : Prefixes.NONE;
  }
}
