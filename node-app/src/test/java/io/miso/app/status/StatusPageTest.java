package io.miso.app.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.BulkTransfer;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.FunctionTraffic;
import io.miso.grpc.node.v1.LagBucket;
import io.miso.grpc.node.v1.LimitStatus;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.PeerPosition;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.node.v1.RedisStatus;
import io.miso.grpc.node.v1.ReplicationLag;
import io.miso.grpc.node.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StatusPageTest {

  private static PeerStatus peer(String name, long sent) {
    return PeerStatus.newBuilder()
        .setNode(NodeLabel.newBuilder().setName(name).setAddress(name + ":5001"))
        .setReachability(Reachability.REACHABLE)
        .setBatchesSent(sent)
        .addTraffic(
            FunctionTraffic.newBuilder().setFunction("f").setStatesSent(sent).setStatesReceived(1))
        .build();
  }

  @Test
  void page_showsPositions_ofUnreachablePeersFirst_andAtMostTwenty() {
    PeerStatus.Builder busy = peer("edge-2", 1).toBuilder();
    for (int i = 0; i < 25; i++) {
      busy.addPositions(PeerPosition.newBuilder().setFunction("f" + i).setCommitsBehind(2));
    }
    PeerStatus offline = peer("edge-3", 1).toBuilder()
        .setReachability(Reachability.UNREACHABLE)
        .addPositions(PeerPosition.newBuilder()
            .setFunction("shop")
            .setCommitsBehind(731)
            .setScans(true)
            .setHoldsTombstones(true))
        .build();
    StatusResponse status =
        StatusResponse.newBuilder().addPeers(busy).addPeers(offline).build();

    assertThat(String.join("\n", new StatusPage(status).lines()))
        .containsPattern("edge-3 +shop +731 +yes +yes *\n +edge-2 +f0 +2 +no +no")
        .contains("and 6 more")
        .doesNotContain("f19");
    assertThat(StatusObject.peer(offline))
        .containsEntry(
            "positions",
            List.of(Map.of(
                "function",
                "shop",
                "commitsBehind",
                731L,
                "scans",
                true,
                "holdsTombstones",
                true)));
  }

  @Test
  void page_showsScans_onlyWhileTheyRun() {
    BulkTransfer.Builder transfer = BulkTransfer.newBuilder()
        .setFunction("f")
        .setIncoming(true)
        .setDone(250)
        .setTotal(1_000);
    StatusResponse idle =
        StatusResponse.newBuilder().addPeers(peer("edge-2", 1)).build();
    StatusResponse catchingUp = StatusResponse.newBuilder()
        .addPeers(peer("edge-2", 1).toBuilder().addBulkTransfers(transfer))
        .build();

    assertThat(new StatusPage(idle).lines()).doesNotContain("scans", "peers that are behind");
    assertThat(String.join("\n", new StatusPage(catchingUp).lines()))
        .containsPattern("f +from +edge-2 +250 +1,?000 +25 %");
  }

  @Test
  void redisPort_isShown_onlyIfItIsOn() {
    StatusResponse off = StatusResponse.getDefaultInstance();
    StatusResponse on = off.toBuilder()
        .setRedis(RedisStatus.newBuilder()
            .setAddress("127.0.0.1:6379")
            .setFunction("cache")
            .setTls(true))
        .build();

    assertThat(new StatusPage(off).lines()).noneMatch(line -> line.startsWith("redis"));
    assertThat(new StatusObject(off).all()).containsEntry("redis", null);
    assertThat(new StatusPage(on).lines())
        .contains("redis      127.0.0.1:6379 with TLS, default function cache");
    assertThat(new StatusObject(on).all())
        .containsEntry(
            "redis",
            Map.of(
                "address",
                "127.0.0.1:6379",
                "function",
                "cache",
                "tls",
                true,
                "unsafeUses",
                List.of()));
  }

  @Test
  void page_showsFunctionsWithTrafficOverAllPeers() {
    StatusResponse status = StatusResponse.newBuilder()
        .setNode(NodeLabel.newBuilder().setName("edge-1").setAddress("127.0.0.1:5001"))
        .setCluster("miso")
        .addFunctions(FunctionStatus.newBuilder()
            .setFunction("f")
            .setInterested(true)
            .setInstances(2)
            .setCrdts(3)
            .setHeapBytes(1_500_000)
            .setDiskBytes(21_000_000)
            .setQuotaBytes(20_000_000)
            .setFull("quota")
            .addInterestedPeers("edge-2"))
        .addFunctions(FunctionStatus.newBuilder().setFunction("kept").setKeeps(true))
        .addFunctions(FunctionStatus.newBuilder().setFunction("held"))
        .addPeers(peer("edge-2", 40))
        .addPeers(peer("edge-3", 2))
        .build();
    String page = String.join("\n", new StatusPage(status).lines());
    assertThat(page).contains("edge-1  127.0.0.1:5001").contains("cluster    miso");
    assertThat(page)
        .containsPattern(
            "f +2 +3 +1.5 MB +21.0 MB of 20.0 MB +42 +2 +yes, FULL \\(quota\\) +edge-2");
    assertThat(page).containsPattern("kept .* replica only +-").containsPattern("held .* no +-");
    assertThat(page).containsPattern("edge-3 +edge-3:5001 +reachable +2");
  }

  @Test
  void peer_showsWhatHalfOfTheChangesTook_theLongest_andWhatIsNotThereYet() {
    ReplicationLag lag = ReplicationLag.newBuilder()
        .setCount(10)
        .setSumMs(50_000)
        .setMaxMs(46_789)
        .addBuckets(LagBucket.newBuilder().setUpToMs(200).setCount(4))
        .addBuckets(LagBucket.newBuilder().setUpToMs(400).setCount(5))
        .addBuckets(LagBucket.newBuilder().setCount(1))
        .build();
    StatusResponse status = StatusResponse.newBuilder()
        .addPeers(peer("edge-2", 40).toBuilder()
            .setLag(lag)
            .setUnacknowledged(3)
            .setOldestUnacknowledgedMs(125_000))
        .addPeers(peer("edge-3", 2).toBuilder()
            .setLag(ReplicationLag.newBuilder()
                .setCount(1)
                .setMaxMs(301)
                .addBuckets(LagBucket.newBuilder().setUpToMs(400).setCount(1))))
        .addPeers(peer("edge-4", 0))
        .build();

    String page = String.join("\n", new StatusPage(status).lines());

    assertThat(page).containsPattern("edge-2 .* <= 400 ms +46.7 s +3 +2 min 5 s");
    assertThat(page).containsPattern("edge-3 .* <= 301 ms +301 ms +0 +-");
    assertThat(page).containsPattern("edge-4 .* - +- +0 +-");
  }

  @Test
  void nodeAlone_saysSo() {
    assertThat(new StatusPage(StatusResponse.getDefaultInstance()).lines())
        .contains("functions: none", "peers: none", "refused by limits: none");
  }

  @Test
  void limitsThatRefusedSomething_areThereWithTheirSetting() {
    StatusResponse status = StatusResponse.newBuilder()
        .addLimits(
            LimitStatus.newBuilder().setSetting("miso.limits.value-bytes").setRefused(12))
        .build();

    assertThat(String.join("\n", new StatusPage(status).lines()))
        .containsPattern("refused by limits\n +SETTING +REFUSED\n +miso.limits.value-bytes +12");
  }

  @Test
  void uptime_isInTheTwoLargestUnits() {
    assertThat(StatusPage.uptime(Duration.ofSeconds(59))).isEqualTo("59 s");
    assertThat(StatusPage.uptime(Duration.ofSeconds(61))).isEqualTo("1 min 1 s");
    assertThat(StatusPage.uptime(Duration.ofMinutes(125))).isEqualTo("2 h 5 min");
  }

  @Test
  void functionWithFailover_showsItsCopiesAndItsLastFailover() {
    StatusResponse.Builder status = StatusResponse.newBuilder();
    status.addFunctionsBuilder().setFunction("jobs");
    status
        .addPrimariesBuilder()
        .setFunction("jobs")
        .setNode("b")
        .setEpoch(4)
        .setAutomatic(true)
        .setStandby("c")
        .addCandidates("a")
        .setLastFailoverMs(1_000)
        .setLastFailoverFrom("a");
    status.addPrimariesBuilder().setFunction("locks").setNode("a");

    assertThat(String.join("\n", new StatusPage(status.build()).lines()))
        .contains("(see primaries)", "(manual)")
        .containsPattern("jobs +b +4 +c +a +1970-01-01T00:00:01Z from a");
  }
}
