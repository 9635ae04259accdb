package io.miso.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.Uplink;
import io.miso.grpc.storage.v1.OwnHistory;
import io.miso.grpc.storage.v1.UsedGrant;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteLink;
import io.miso.node.site.UplinkTerms;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AuthorityTest {
  private static final long RESTORED_MS = 50_000;
  private static final ReplicaId OLD = Lineages.own(1_001);
  private static final ReplicaId NEW = Lineages.own(5_001);
  private static final ReplicaId FOREIGN = new ReplicaId(9, 9, 9);
  private static final Set<ReplicaId> ALL = Set.of(OLD, NEW, FOREIGN);
  private static final Grant GRANT =
      new Grant(Set.of(), Prefixes.ALL, Prefixes.checked(List.of("shop")));
  private static final SiteLink CHILD =
      new SiteLink(false, "shop", GRANT, UplinkTerms.of(Uplink.getDefaultInstance()));
  private static final Lineage RESTORED = Lineages.of(AuthorityTest::declareRestore);

  @Test
  void rollbackThatOnlyANeighbourReports_letsAChildDeleteOnlyWhatItMayWrite() {
    Authority authority =
        new Authority(CHILD, Lineages.of(own -> own.setRolledBackIn(50)), RESTORED_MS);

    assertThat(accepted(authority, "catalog", 200)).isEmpty();
    assertThat(accepted(authority, "shop", 200)).isEqualTo(ALL);
  }

  @Test
  void declaredRestore_exposesOnlyTheWritesInTheBackup() {
    Authority authority = new Authority(CHILD, RESTORED, RESTORED_MS);

    assertThat(accepted(authority, "catalog", 200)).isEqualTo(ALL);
    assertThat(accepted(authority, "catalog", 201)).containsExactly(OLD);
  }

  @Test
  void declaredRestore_expires() {
    long laterMs = RESTORED_MS + Authority.AFTER_RESTORE.toMillis();

    assertThat(accepted(new Authority(CHILD, RESTORED, laterMs), "catalog", 200))
        .isEmpty();
  }

  @Test
  void region_leavesItsOwnReadOnlyKeysToItsParent() {
    Lineage region = Lineages.of(
        own -> declareRestore(own.addGrants(UsedGrant.newBuilder().setGrant(GRANT.encode()))));

    assertThat(accepted(new Authority(CHILD, region, RESTORED_MS), "catalog", 200))
        .isEmpty();
  }

  private static void declareRestore(OwnHistory.Builder own) {
    own.getDeclaredRestoreBuilder()
        .setStart(Lineages.of(same -> {}).presentStart())
        .setTimeMs(RESTORED_MS);
  }

  private static Set<ReplicaId> accepted(Authority authority, String object, long number) {
    PNCounter state = PNCounter.empty();
    return authority.accepted(
        new CrdtKey(new ObjectKey("f", object), "n", CrdtType.PNCOUNTER),
        new ReviewRule.Finding(state, number, Long.MAX_VALUE, List.of(), ALL, ALL, Set.of(), state),
        ALL);
  }
}
