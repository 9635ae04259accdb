package io.miso.node.replication.peer;

import static io.miso.node.replication.peer.TestPeer.TOKEN;
import static io.miso.node.replication.peer.TestPeer.frameOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.replication.v1.PositionReport;
import io.miso.node.TestNodes;
import io.miso.node.function.KnownRows;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a node reports to a peer of its site, unless the peer asks for a reply. */
final class ReportPacingCoreTest {
  private static final String SETTINGS =
      "replication { repair-interval = 10 s, resend-after = 15 s }";
  private static final int PAUSE_SECONDS = 10;
  private static final int RESEND_SECONDS = 15;

  private final TestPeer node = new TestPeer(SETTINGS);

  @Test
  void littleProgress_isReportedAfterOneRepairInterval() {
    int before = connectAndSettle();

    deliverEntries(31);
    node.passSeconds(PAUSE_SECONDS);
    assertThat(node.reports()).hasSize(before);
    node.passSeconds(2);

    assertThat(node.reports()).hasSize(before + 1);
    assertThat(node.lastReport().getDelivered().getSent()).isEqualTo(31);
    assertThat(node.lastReport().getWantsReply()).isFalse();
  }

  @Test
  void progressOf32Entries_isReportedAtOnce() {
    int before = connectAndSettle();

    deliverEntries(32);
    node.passSeconds(2);

    assertThat(node.reports()).hasSize(before + 1);
    assertThat(node.lastReport().getDelivered().getSent()).isEqualTo(32);
  }

  @Test
  void unconfirmedProgress_isRepeated_onlyAfterThePeersPause() {
    int before = connectAndSettle();
    deliverEntries(32);
    node.passSeconds(2);
    PositionReport lost = node.lastReport();

    node.passSeconds(PAUSE_SECONDS + RESEND_SECONDS - 2);
    assertThat(node.reports()).hasSize(before + 1);
    node.passSeconds(2);

    assertThat(node.reports()).hasSize(before + 2);
    assertThat(node.lastReport()).isEqualTo(lost.toBuilder().setWantsReply(true).build());
  }

  @Test
  void newVersion_isConfirmedAfterOneRepairInterval() {
    int before = connectAndSettle();
    PositionReport.Builder report = node.report(TOKEN);

    node.take(report);
    node.passSeconds(PAUSE_SECONDS - 1);
    assertThat(node.reports()).hasSize(before);
    node.passSeconds(1);

    assertThat(node.reports()).hasSize(before + 1);
    assertThat(node.lastReport().getSeen()).isEqualTo(report.getVersion());
  }

  @Test
  void newToken_isReportedAtOnce_andAsksForAReply() {
    connectAndSettle();
    long old = node.lastReport().getToken();

    node.positions.discard("f");
    node.passSeconds(1);

    assertThat(node.lastReport().getToken()).isNotIn(0L, old);
    assertThat(node.lastReport().getWantsReply()).isTrue();
  }

  /** The peer has not queued the changes in between, so it has to scan. */
  @Test
  void functionThatIsWantedAgain_getsANewToken() {
    connectAndSettle();
    long old = node.lastReport().getToken();

    node.peer.ownRow(KnownRows.row(TestNodes.id(1), 2, "f", false), node.nowMs);
    node.peer.ownRow(KnownRows.row(TestNodes.id(1), 3, "f", true), node.nowMs);
    node.passSeconds(1);

    assertThat(node.lastReport().getToken()).isGreaterThan(old);
  }

  @Test
  void idlePair_sendsNoReports() {
    TestPeer other = new TestPeer(SETTINGS);
    List<TestPeer> pair = List.of(node, other);
    for (TestPeer each : pair) {
      each.fill(0, 3);
      each.attach();
      each.row(1, true);
    }
    int[] passedOn = {0, 0};
    exchangeReports(pair, passedOn, 3 * PAUSE_SECONDS);
    node.write(3, 4);
    exchangeReports(pair, passedOn, 3 * PAUSE_SECONDS);
    assertThat(other.lastReport().getReceived().getCovered()).isEqualTo(4);
    int[] before = passedOn.clone();

    exchangeReports(pair, passedOn, 600);

    assertThat(passedOn).isEqualTo(before);
  }

  /** @param passedOn how many reports of each node the other has got */
  private static void exchangeReports(List<TestPeer> pair, int[] passedOn, int seconds) {
    for (int second = 0; second < seconds; second++) {
      for (int i = 0; i < 2; i++) {
        TestPeer sender = pair.get(i);
        sender.acknowledgeAll();
        sender.passSeconds(1);
        while (passedOn[i] < sender.reports().size()) {
          pair.get(1 - i).take(frameOf(sender.reports().get(passedOn[i]++).toBuilder()));
        }
      }
    }
  }

  /** Returns the number of reports, once both nodes have confirmed everything. */
  private int connectAndSettle() {
    node.connect();
    assertThat(node.granted()).isZero();
    node.take(node.report(TOKEN).setSeen(node.lastReport().getVersion()));
    node.passSeconds(PAUSE_SECONDS);
    return node.reports().size();
  }

  private void deliverEntries(int count) {
    for (int i = 0; i < count; i++) {
      node.write(i, i + 1);
      node.acknowledgeAll();
    }
  }
}
