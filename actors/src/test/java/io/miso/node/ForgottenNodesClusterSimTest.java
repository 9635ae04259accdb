package io.miso.node;

import static io.miso.node.ClusterCalls.counter;
import static io.miso.node.ClusterCalls.done;
import static io.miso.node.ClusterCalls.everybodyReads;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.StateCodec;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Complete nodes: what becomes of one that the others forgot, and of what it held. */
class ForgottenNodesClusterSimTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey SHARED = new CrdtKey(OBJECT, "shared", CrdtType.PNCOUNTER);
  private static final CrdtKey DELETED = new CrdtKey(OBJECT, "deleted", CrdtType.OR_SET);
  private static final CrdtKey OWN = new CrdtKey(OBJECT, "own", CrdtType.PNCOUNTER);

  @TempDir
  Path directory;

  @Test
  void whatOthersHave_isJoined_withWhatWasWrittenWhileAway() throws Exception {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(3)) {
      SimulatedNode away = cluster.node(2);
      NodeId before = away.id();
      everybodyAdds(cluster);
      cluster.network().isolate(away);
      done(cluster, away, SHARED, new Update.CounterAdd(10));
      done(cluster, cluster.node(0), SHARED, new Update.CounterAdd(100));
      forgets(cluster);

      cluster.network().heal();
      cluster.advance(Duration.ofSeconds(30));

      assertThat(log.await("this node (" + before + ") was removed from the cluster"))
          .startsWith("WARN");

      assertThat(away.id()).isNotEqualTo(before);
      assertThat(directory).isEmptyDirectory();
      for (SimulatedNode node : cluster.nodes()) {
        assertThat(counter(cluster, node, SHARED)).isEqualTo(113);
      }
    }
  }

  @Test
  void deletedValue_isSetAside_andAnUndeliveredOneStays() throws Exception {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(3)) {
      SimulatedNode away = cluster.node(2);
      everybodyAdds(cluster);
      done(cluster, away, DELETED, new Update.SetAdd(Value.of("x")));
      cluster.advance(Duration.ofSeconds(2));
      cluster.network().isolate(away);
      done(cluster, away, OWN, new Update.CounterAdd(5));
      cluster.await(cluster.node(0).operations().delete(OBJECT, DELETED.name()));
      forgets(cluster);
      everybodyReads(cluster, SHARED);
      cluster.advance(Duration.ofMinutes(3));
      assertThat(cluster.node(0).copies("f"))
          .as("what the deletion left is collected")
          .isOne();

      cluster.network().heal();
      cluster.advance(Duration.ofSeconds(60));

      assertThat(log.about("set aside 1 values")).singleElement().asString().startsWith("WARN");
      for (SimulatedNode node : cluster.nodes()) {
        assertThat(cluster.await(node.operations().list(OBJECT))).containsExactly(OWN, SHARED);
        assertThat(counter(cluster, node, OWN)).isEqualTo(5);
      }
      List<String> lines = Files.readAllLines(onlyExport());
      assertThat(lines).hasSize(1);
      assertThat(lines.get(0))
          .startsWith("{\"function\":\"f\",\"object\":\"" + OBJECT.objectId()
              + "\",\"name\":\"deleted\",\"type\":\"ORSet\",\"value\":[\"x\"],\"state\":\"");
      assertThat(((io.miso.crdt.ORSet) state(lines.get(0))).isLive()).isTrue();
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(onlyExport())))
          .isEqualTo("rw-------");
    }
  }

  @Test
  void nodeWithANewId_keepsWorking_andItsFunctionsStayRegistered() throws Exception {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(3)) {
      SimulatedNode away = cluster.node(2);
      cluster.await(away.operations().register("f", "pod", "node", "ip"));
      everybodyAdds(cluster);
      cluster.network().isolate(away);
      forgets(cluster);
      cluster.network().heal();
      cluster.advance(Duration.ofSeconds(5));
      log.await("was removed from the cluster");

      done(cluster, away, SHARED, new Update.CounterAdd(10));
      cluster.advance(Duration.ofSeconds(1));

      assertThat(counter(cluster, cluster.node(0), SHARED)).isEqualTo(13);
      assertThat(cluster.node(0).functions().interestedPeers("f")).contains(away.id());
      assertThat(away.functions().ownRow().getFunctions(0).getInstances(0).getPod())
          .isEqualTo("pod");
      assertThat(cluster.await(away.operations().unregister("f", "pod"))).isTrue();
      cluster.advance(Duration.ofSeconds(60));
      cluster.nodes().forEach(node -> assertThat(node.functions().rows()).hasSize(3));
      assertThat(log.about("was removed from the cluster")).hasSize(1);
      assertThat(cluster.await(away.operations().status()).getNode().getNodeId())
          .isEqualTo(away.nodeId());
    }
  }

  @Test
  void directoryThatCannotBeWritten_isAnError_andTriedAgain() throws Exception {
    Path blocked = Files.createFile(directory.resolve("blocked"));
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster =
            cluster(2, Map.of("miso.export-dir", blocked.resolve("below").toString()))) {
      SimulatedNode away = cluster.node(1);
      everybodyAdds(cluster);
      SimulatedNode third = cluster.startNode();
      cluster.advance(Duration.ofSeconds(5));
      cluster.network().isolate(away);
      done(cluster, cluster.node(0), SHARED, new Update.Delete());
      forgets(cluster);
      cluster.advance(Duration.ofMinutes(1));
      cluster.network().heal();
      cluster.advance(Duration.ofSeconds(30));
      assertThat(log.about("does not replicate with"))
          .first()
          .asString()
          .startsWith("ERROR")
          .contains(blocked.toString());
      assertThat(counter(cluster, away, SHARED)).isEqualTo(2);
      assertThat(counter(cluster, cluster.node(0), SHARED)).isZero();

      Files.delete(blocked);
      cluster.advance(Duration.ofSeconds(60));

      assertThat(counter(cluster, away, SHARED)).isZero();
      assertThat(Files.readAllLines(onlyExport(blocked.resolve("below")))).hasSize(1);
      assertThat(third.functions().rows()).hasSize(3);
    }
  }

  @Test
  void returningNode_keepsServingItsData() throws Exception {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(3)) {
      SimulatedNode away = cluster.node(2);
      everybodyAdds(cluster);
      cluster.network().isolate(away);
      forgets(cluster);
      cluster.network().heal();
      cluster.awaitTrue(
          "it takes a new id", () -> !log.about("was removed from the cluster").isEmpty());

      for (int step = 0; step < 100; step++) {
        assertThat(counter(cluster, away, SHARED)).isEqualTo(3);
        cluster.advance(Duration.ofMillis(200));
      }
    }
  }

  @Test
  void ofTwoPartsThatForgotEachOther_theLargerOneStays_andTheOtherJoinsIt() throws Exception {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(5)) {
      everybodyAdds(cluster);
      partsForgetEachOther(cluster, 3);

      assertThat(log.about("was removed from the cluster")).hasSize(2);
      assertThat(directory).isEmptyDirectory();
    }
  }

  @Test
  void ofTwoEqualPartsThatForgotEachOther_oneStays() throws Exception {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(4)) {
      everybodyAdds(cluster);
      partsForgetEachOther(cluster, 2);

      assertThat(log.about("was removed from the cluster")).hasSize(2);
    }
  }

  /** Both write, and all see all of it in the end; the nodes before the border are of one part. */
  private static void partsForgetEachOther(SimulatedCluster cluster, int border) {
    List<SimulatedNode> nodes = cluster.nodes();
    for (SimulatedNode one : nodes.subList(0, border)) {
      nodes.subList(border, nodes.size()).forEach(other -> cluster.network().cut(one, other));
    }
    done(cluster, nodes.get(0), SHARED, new Update.CounterAdd(10));
    done(cluster, nodes.get(border), SHARED, new Update.CounterAdd(100));
    forgets(cluster);
    Set<NodeId> before = new HashSet<>();
    nodes.forEach(node -> before.add(node.id()));

    cluster.network().heal();
    cluster.advance(Duration.ofSeconds(60));

    Set<NodeId> stayed = new HashSet<>();
    nodes.stream().map(SimulatedNode::id).filter(before::contains).forEach(stayed::add);
    assertThat(stayed).hasSize(border);
    nodes.forEach(node -> assertThat(node.functions().rows()).hasSize(nodes.size()));
    for (SimulatedNode node : nodes) {
      assertThat(counter(cluster, node, SHARED)).isEqualTo(110 + nodes.size());
    }
  }

  private SimulatedCluster cluster(int size) {
    return cluster(size, Map.of("miso.export-dir", directory.toString()));
  }

  private static SimulatedCluster cluster(int size, Map<String, String> settings) {
    Map<String, String> all = new java.util.HashMap<>(settings);
    all.put("miso.peers.forget-after", "60 s");
    return SimulatedCluster.of(size, 1, all);
  }

  private static void everybodyAdds(SimulatedCluster cluster) {
    cluster.nodes().forEach(node -> done(cluster, node, SHARED, new Update.CounterAdd(1)));
    cluster.advance(Duration.ofSeconds(2));
  }

  private static void forgets(SimulatedCluster cluster) {
    cluster.advance(Duration.ofMinutes(2));
  }

  private Path onlyExport() throws IOException {
    return onlyExport(directory);
  }

  private static Path onlyExport(Path in) throws IOException {
    try (Stream<Path> files = Files.list(in)) {
      List<Path> all = files.toList();
      assertThat(all).hasSize(1);
      assertThat(all.get(0).getFileName().toString())
          .matches("miso-export-[0-9a-f]{32}-\\d{8}T\\d{6}\\.\\d{3}Z\\.jsonl");
      return all.get(0);
    }
  }

  private static Object state(String line) throws Exception {
    String base64 = line.replaceAll(".*\"state\":\"([^\"]*)\".*", "$1");
    return StateCodec.decode(CrdtState.parseFrom(Base64.getDecoder().decode(base64)));
  }
}
