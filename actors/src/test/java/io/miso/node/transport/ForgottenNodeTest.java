package io.miso.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.MisoNode;
import io.miso.node.NodeCalls;
import io.miso.node.RealNodes;
import io.miso.node.RecordedLog;
import io.miso.node.TestNodes;
import io.miso.node.membership.Handshake;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.Update;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole node with its sockets, which a peer tells that it is gone. */
final class ForgottenNodeTest {
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);

  @TempDir
  Path directory;

  @Test
  void nodeThatIsForgotten_goesOnAtItsAddressUnderANewId_withItsData() throws Exception {
    try (RecordedLog log = new RecordedLog()) {
      String before;
      try (MisoNode node = RealNodes.start("export-dir = \"" + directory + "\"")) {
        before = node.nodeId();
        assertThat(await(node.operations().update(COUNTER, new Update.CounterAdd(5))))
            .isInstanceOf(Done.class);

        try (RawPeer peer = new RawPeer(node)) {
          peer.join(hello());
          peer.say(gone(before)).hear(PeerFrame.FrameCase.GOODBYE);
        }

        assertThat(log.await("was removed from the cluster")).contains(before, node.nodeId());
        assertThat(node.nodeId()).isNotEqualTo(before);
        assertThat(await(node.operations().status()).getNode().getNodeId())
            .isEqualTo(node.nodeId());
        // The new identity takes over the port a moment after the log line.
        NodeCalls.await(node, () -> {
          try (RawPeer peer = new RawPeer(node)) {
            assertThat(peer.say(hello()).hear().getHello().getNodeId().toByteArray())
                .isEqualTo(HexFormat.of().parseHex(node.nodeId()));
          }
          return null;
        });
        Done after = (Done) await(node.operations().update(COUNTER, new Update.CounterAdd(1)));
        assertThat(((PNCounter) after.state()).value()).isEqualTo(6);
      }

      assertThat(directory).isEmptyDirectory();
    }
  }

  private static PeerFrame hello() {
    return PeerFrame.newBuilder()
        .setHello(Handshake.CAPABILITIES.toBuilder()
            .setProtocolVersion(1)
            .setCluster("miso")
            .setNodeId(TestNodes.id(101).toBytes())
            .setIncarnation(1)
            .setName("raw")
            .setHost("127.0.0.1")
            .setPort(1)
            .setMaxFrameBytes(1 << 20))
        .build();
  }

  private static PeerFrame gone(String nodeId) {
    return PeerFrame.newBuilder()
        .setFunctionTable(FunctionTable.newBuilder()
            .addGone(GoneNode.newBuilder()
                .setNodeId(
                    com.google.protobuf.ByteString.copyFrom(HexFormat.of().parseHex(nodeId)))
                .setGoneAtMs(1)))
        .build();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }
}
