package io.miso.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.HeapStatus;
import io.miso.grpc.node.v1.LimitStatus;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.PeerPosition;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.StorageStatus;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the status of a node shows to be wrong. */
final class StatusChecksTest {

  private static PeerStatus.Builder peer(String address, Reachability reachability) {
    return PeerStatus.newBuilder()
        .setNode(NodeLabel.newBuilder().setName("edge-2").setAddress(address))
        .setReachability(reachability);
  }

  private static List<String> peers(PeerStatus.Builder... peers) {
    StatusResponse.Builder status = StatusResponse.newBuilder();
    List.of(peers).forEach(status::addPeers);
    return PeerCheck.of(status.build()).stream().map(Finding::line).toList();
  }

  @Test
  void peersThatAreNotReached_areNamed_andAFaultWhereNoneIs() {
    PeerStatus.Builder gone = peer("10.0.0.2:5001", Reachability.UNREACHABLE);
    PeerStatus.Builder local = peer("127.0.0.1:5001", Reachability.CONNECTING);
    assertThat(peers(gone, local))
        .satisfiesExactly(
            line -> assertThat(line).startsWith("FAULT    peers      0 of 2 peers are reachable"),
            line -> assertThat(line)
                .startsWith("WARNING")
                .contains("'edge-2' at 10.0.0.2:5001 is unreachable", "firewall"),
            line ->
                assertThat(line).startsWith("WARNING").contains("is connecting", "MISO_NODE_IP"));
    assertThat(peers(gone, peer("10.0.0.3:5001", Reachability.REACHABLE)))
        .satisfiesExactly(
            line -> assertThat(line).isEqualTo("OK       peers      1 of 2 peers are reachable"),
            line -> assertThat(line).startsWith("WARNING"));
    assertThat(peers()).singleElement().asString().startsWith("OK");
  }

  @Test
  void peerThatHoldsTombstonesBack_isNamed_onlyIfItIsOffline() {
    PeerPosition.Builder holds =
        PeerPosition.newBuilder().setFunction("f").setHoldsTombstones(true);
    assertThat(peers(peer("", Reachability.UNREACHABLE).addPositions(holds)).get(1))
        .contains("'edge-2' is unreachable, and this node keeps tombstones for it");
    assertThat(peers(peer("10.0.0.2:5001", Reachability.REACHABLE).addPositions(holds)))
        .hasSize(1);
  }

  @Test
  void peersThatDoNotTakeWhatIsSent_areNamed() {
    PeerStatus.Builder peer = peer("10.0.0.2:5001", Reachability.REACHABLE);
    assertThat(peers(peer.clone().setFull(true)).get(1)).contains("WARNING", "has a full heap");
    assertThat(peers(peer.clone().setOldestUnacknowledgedMs(60_000)).get(1))
        .contains("WARNING", "has not acknowledged changes for 60 s");
    assertThat(peers(peer.clone().setBatchesUnsent(2)).get(1))
        .contains("WARNING", "miso.replication.max-frame-bytes");
  }

  @Test
  void storageThatCannotBeWritten_isAFault() {
    StorageStatus storage = StorageStatus.newBuilder()
        .setDirectory("/data")
        .setFault("No space left on device")
        .build();
    assertThat(DiskCheck.ofProcess().ofNode(storage, true))
        .singleElement()
        .extracting(Finding::line)
        .asString()
        .startsWith("FAULT")
        .contains("cannot write to /data", "No space left on device");
    assertThat(DiskCheck.ofProcess().ofNode(StorageStatus.getDefaultInstance(), true))
        .noneMatch(Finding::isFault);
  }

  @Test
  void heapAndRefusals_areSaid() {
    assertThat(limits(HeapStatus.newBuilder().setMostBytes(1000).setFull(true)))
        .startsWith("FAULT")
        .contains("the node's heap is full", "-Xmx");
    assertThat(limits(HeapStatus.newBuilder().setMostBytes(1000).setLiveBytes(790)))
        .startsWith("WARNING")
        .contains("nearly full");
    assertThat(limits(HeapStatus.newBuilder().setMostBytes(1000).setLiveBytes(500)))
        .startsWith("OK");
    StatusResponse refused = StatusResponse.newBuilder()
        .addLimits(
            LimitStatus.newBuilder().setSetting("miso.limits.value-bytes").setRefused(12))
        .build();
    assertThat(LimitCheck.ofNode(refused, 80).get(0).line())
        .startsWith("WARNING")
        .contains("miso.limits.value-bytes since the node started: 12");
  }

  private static String limits(HeapStatus.Builder heap) {
    return LimitCheck.ofNode(StatusResponse.newBuilder().setHeap(heap).build(), 80)
        .get(0)
        .line();
  }

  @Test
  void json_hasWhatTheLinesHave() throws IOException {
    assertThat(DoctorCommand.json(
            new Address("::1", 5001),
            List.of(
                new Finding.Check("node").ok("it \"answers\""),
                new Finding.Check("disk").fault("full", "make room"))))
        .isEqualTo(
            "{\"node\":\"[::1]:5001\",\"healthy\":false,\"findings\":["
                + "{\"result\":\"ok\",\"check\":\"node\",\"what\":\"it \\\"answers\\\"\",\"advice\":\"\"},"
                + "{\"result\":\"fault\",\"check\":\"disk\",\"what\":\"full\",\"advice\":\"make room\"}]}");
  }
}
