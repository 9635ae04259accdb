package io.miso.node.function;

import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.node.identity.NodeId;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteNames;
import java.util.Set;

/**
 * The parent or a child of this site, decoded from its record.
 *
 * @param functions the functions that a child replicates
 */
public record NeighbourSite(SiteRecord record, Grant grant, Set<String> functions) {

  static NeighbourSite of(SiteRecord record) {
    return new NeighbourSite(
        record, Grant.of(record.getGrant()), Set.copyOf(record.getFunctionsList()));
  }

  /** See {@link SiteNames}. */
  public String key() {
    return record.getKey();
  }

  public boolean isParent() {
    return key().equals(SiteNames.PARENT);
  }

  /** Returns true if the site may have replicas of the function. */
  public boolean replicates(String function) {
    return isParent() ? grant.covers(function) : functions.contains(function);
  }

  /** Returns the id under which the site's absence is measured. No node has it. */
  public NodeId absenceId() {
    return new NodeId(0, Hashing.xxh3_64().hashCharsToLong(key()));
  }
}
