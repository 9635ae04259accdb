package io.miso.node.function;

import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.node.identity.NodeId;
import io.miso.node.site.SiteNames;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the records of the neighbouring sites, and removes the sites that have been absent for too long. Performs no I/O. */
final class SiteRecords {
  private static final Logger LOG = LoggerFactory.getLogger(FunctionRows.LOGGER_NAME);

  private final Supplier<FunctionView> view;
  private final Duration forgetAfter;
  private final Consumer<SiteRecord> written;

  /** @param written merges a new version of a record into the view, and announces it */
  SiteRecords(Supplier<FunctionView> view, Duration forgetAfter, Consumer<SiteRecord> written) {
    this.view = view;
    this.forgetAfter = forgetAfter;
    this.written = written;
  }

  /**
   * Stores what an uplink has shown of a site, unless that is known. The record's version is ignored. If it is marked as removed, the site has been refused.
   *
   * @return true if the record of an admitted site has changed
   */
  boolean set(SiteRecord latest) {
    NeighbourSite known = view.get().sites().get(latest.getKey());
    SiteRecord before = known == null ? SiteRecord.getDefaultInstance() : known.record();
    if (latest.getIsRemoved()) {
      if (UplinkRows.hasYetToReturn(before)) {
        write(SiteRemoval.of(before, latest.getOutline())
            .setOutline(before.getOutline().toBuilder().clearMembers()));
      }
      return false;
    }
    SiteRecord.Builder record =
        latest.toBuilder().setVersion(before.getVersion()).addAllExpelled(before.getExpelledList());
    if (UplinkRows.hasMember(latest.getOutline(), before.getGateway())) {
      record.setGateway(before.getGateway());
    }
    boolean isChanged = !record.build().equals(before);
    if (isChanged) {
      write(record);
    }
    return isChanged;
  }

  /** Returns the absence ids of the sites whose absence no partition explains. */
  Set<NodeId> unexpected() {
    NeighbourSite parent = undialledParent();
    return parent == null ? Set.of() : Set.of(parent.absenceId());
  }

  /** Removes the children and the undialled parent that have these absence ids. The nodes of such a child can return only under new ids. */
  void remove(Set<NodeId> absent) {
    for (NeighbourSite child : view.get().sites().children()) {
      if (absent.contains(child.absenceId())) {
        LOG.warn(
            "site '{}' has been offline for {} (miso.peers.forget-after); removing it",
            child.key(),
            forgetAfter);
        write(SiteRemoval.of(child.record(), child.record().getOutline()));
      }
    }
    NeighbourSite parent = undialledParent();
    if (parent != null && absent.contains(parent.absenceId())) {
      LOG.warn(
          "no node of this site has had an uplink for {} (miso.peers.forget-after); no longer keeping tombstones for the parent site",
          forgetAfter);
      write(parent.record().toBuilder().setIsRemoved(true));
    }
  }

  /** Returns the parent if no node is configured to dial it. The site has been detached, or its last gateway is being replaced. */
  private @Nullable NeighbourSite undialledParent() {
    NeighbourSite parent = view.get().sites().get(SiteNames.PARENT);
    return parent == null || parent.record().getIsRemoved() || view.get().hasParent()
        ? null
        : parent;
  }

  private void write(SiteRecord.Builder changed) {
    written.accept(changed.setVersion(changed.getVersion() + 1).build());
  }
}
