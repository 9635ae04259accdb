package io.miso.node.function;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.SiteMember;
import io.miso.grpc.replication.v1.SiteOutline;
import io.miso.grpc.replication.v1.SiteRecord;
import java.util.List;
import java.util.stream.Stream;

/** Builds the records of removed child sites, whose nodes can return only under new ids. */
public final class SiteRemoval {
  private SiteRemoval() {}

  /** Marks a site as removed, and the nodes of an outline as expelled. */
  static SiteRecord.Builder of(SiteRecord record, SiteOutline outline) {
    List<ByteString> expelled = Stream.concat(
            Stream.concat(outline.getMembersList().stream(), outline.getUnmetList().stream())
                .map(SiteMember::getNodeId),
            record.getExpelledList().stream())
        .distinct()
        .limit(UplinkRows.MAX_MEMBERS)
        .toList();
    return record.toBuilder().setIsRemoved(true).clearExpelled().addAllExpelled(expelled);
  }

  /**
   * Returns the records with which a removed node starts over. If the parent has removed its whole site, it removes the children too, because they have missed
   * the same deletions. Otherwise it gets the records from its peers.
   */
  public static List<SiteRecord> afterOwnRemoval(FunctionView view) {
    boolean isWithSite = view.rows().size() <= 1
        && view.certainMarks().stream()
            .anyMatch(mark -> mark.getNodeId().equals(view.self().toBytes()));
    if (!isWithSite || !view.hasReachedParent()) {
      return List.of();
    }
    return view.sites().all().stream()
        .filter(site -> !site.isParent())
        .map(NeighbourSite::record)
        .map(record -> record.getIsRemoved()
            ? record
            : of(record, record.getOutline())
                .setVersion(record.getVersion() + 1)
                .build())
        .toList();
  }
}
