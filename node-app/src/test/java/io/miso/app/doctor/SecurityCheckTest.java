package io.miso.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.node.v1.SecurityStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.UnprovenUse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SecurityCheckTest {
  private static final Instant NOW = Instant.parse("2026-12-01T00:00:00Z");

  private static List<String> lines(SecurityStatus.Builder security, PeerStatus... peers) {
    return SecurityCheck.of(
            StatusResponse.newBuilder()
                .setSecurity(security)
                .addAllPeers(List.of(peers))
                .build(),
            NOW)
        .stream()
        .map(Finding::line)
        .toList();
  }

  private static SecurityStatus.Builder endsIn(int days) {
    return SecurityStatus.newBuilder()
        .setCertificateEndsMs(NOW.plus(Duration.ofDays(days)).toEpochMilli());
  }

  @Test
  void nodeThatServesEverybody_isWarnedOf_unlessSomebodyWantsItSo() {
    assertThat(lines(SecurityStatus.newBuilder().setExposed(true)))
        .singleElement()
        .asString()
        .startsWith("WARNING")
        .contains("MISO_SECURITY_DIR")
        .contains("MISO_OPEN_TO");
    assertThat(lines(SecurityStatus.newBuilder())).isEmpty();
  }

  @Test
  void certificate_isWarnedOfBeforeItsEnd() {
    assertThat(lines(endsIn(400))).singleElement().asString().startsWith("OK").contains("400 days");
    assertThat(lines(endsIn(20)))
        .singleElement()
        .asString()
        .startsWith("WARNING")
        .contains("20");
    assertThat(lines(endsIn(-1))).singleElement().asString().startsWith("FAULT");
  }

  @Test
  void whoeverStillComesWithoutProof_isCounted() {
    PeerStatus plain =
        PeerStatus.newBuilder().setReachability(Reachability.REACHABLE).build();
    PeerStatus proven = plain.toBuilder().setEncrypted(true).build();
    assertThat(lines(
            endsIn(400).addUnproven(UnprovenUse.newBuilder().setFunction("f")), plain, proven))
        .satisfiesExactly(
            nodes -> assertThat(nodes).contains("peers without a certificate: 1"),
            functions -> assertThat(functions).contains("without a valid token: 1"));
  }
}
