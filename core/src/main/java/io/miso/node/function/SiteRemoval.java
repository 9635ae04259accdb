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
   * Returns the records of the children as removed, if the parent has removed this whole site.
   *
   * @deprecated a returning site keeps its children, and passes the missed deletions on to them
   */
  @Deprecated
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
