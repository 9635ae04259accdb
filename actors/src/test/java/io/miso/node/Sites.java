package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.grpc.node.v1.SiteStatus;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.operation.SyncScope;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SitePermit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A simulated cluster whose nodes are in sites. Nodes are addressed by their index, in the order in which they were started. */
final class Sites implements AutoCloseable {
  static final String FUNCTION = "shop";

  final SimulatedCluster cluster;
  private final Map<String, List<Integer>> nodesBySite = new HashMap<>();

  Sites(Map<String, ?> settings) {
    Map<String, Object> all =
        new HashMap<>(Map.of("miso.storage.mode", "async", "miso.storage.directory", "data"));
    all.putAll(settings);
    cluster = SimulatedCluster.of(0, 1, all);
  }

  /**
   * Starts a node, which dials every node that the parent site has so far.
   *
   * @param parent empty if the node has no uplinks
   */
  int start(String site, String parent, String... prefixes) {
    return start(site, parent, Map.of("miso.site.prefixes", List.of(prefixes)));
  }

  int start(String site, String parent, Map<String, ?> more) {
    return start(site, parent, addresses(site), more);
  }

  /** Starts a node whose certificate lets its site read all objects of the parent, and write none. */
  int startReadOnly(String site, String parent, Map<String, ?> more) {
    SitePermit permit = new SitePermit(site, "", new Grant(Set.of(), Prefixes.ALL, Prefixes.NONE));
    cluster.network().certify(SimulatedCluster.addressOf(cluster.nodes().size()), permit);
    return start(site, parent, more);
  }

  /** Starts a node without uplinks that never reaches one node of its site, and waits until a relay connects the two. */
  int startBehindRelay(String site, int relay, int unreachable) {
    cluster
        .network()
        .partition(
            SimulatedCluster.addressOf(unreachable),
            SimulatedCluster.addressOf(cluster.nodes().size()));
    int index = start(site, "", List.of(SimulatedCluster.addressOf(relay).toString()), Map.of());
    advance(15);
    return index;
  }

  private int start(String site, String parent, List<String> seeds, Map<String, ?> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("miso.site.name", site);
    settings.put("miso.site.uplinks", addresses(parent));
    settings.put("miso.discovery.seeds", seeds);
    int index = cluster.nodes().size();
    nodesBySite.computeIfAbsent(site, same -> new ArrayList<>()).add(index);
    cluster.startNode(settings);
    return index;
  }

  private List<String> addresses(String site) {
    return nodesBySite.getOrDefault(site, List.of()).stream()
        .map(index -> SimulatedCluster.addressOf(index).toString())
        .toList();
  }

  static CrdtKey counter(String objectId) {
    return counter(objectId, "count");
  }

  static CrdtKey counter(String objectId, String name) {
    return new CrdtKey(new ObjectKey(FUNCTION, objectId), name, CrdtType.PNCOUNTER);
  }

  NodeOperations at(int node) {
    return cluster.node(node).operations();
  }

  void run(int... nodes) {
    for (int node : nodes) {
      cluster.await(at(node).register(FUNCTION, "pod", "node", "address"));
    }
  }

  void add(int node, CrdtKey key, long amount) {
    assertThat(cluster.await(at(node).update(key, new Update.CounterAdd(amount))))
        .isInstanceOf(Outcome.Done.class);
  }

  void delete(int node, CrdtKey key) {
    assertThat(cluster.await(at(node).delete(key.object(), key.name()))).isTrue();
  }

  /** Reads as a function does, with an initial fetch. */
  long read(int node, CrdtKey key) {
    return ((PNCounter) ((Outcome.Done) cluster.await(at(node).read(key))).state()).value();
  }

  /** Returns the number of replicas on a node, including tombstones, without asking any other node. */
  int replicas(int node) {
    return cluster.node(node).copies(FUNCTION);
  }

  /** Returns the ids of the objects with content on a node. */
  Set<String> objects(int node) {
    return at(node).objects(FUNCTION).keySet();
  }

  SyncResult sync(int node, CrdtKey key, SyncScope scope) {
    return cluster.await(at(node).sync(key.object(), scope, Duration.ofSeconds(20)));
  }

  static List<String> names(List<NodeInfo> nodes) {
    return nodes.stream().map(NodeInfo::name).sorted().toList();
  }

  SiteStatus status(int node) {
    return cluster.await(at(node).status()).getSite();
  }

  /** Returns the index of the node at the other end of a node's uplink. */
  int parentOf(int node) {
    return Integer.parseInt(
        status(node).getParent().getLinks(0).getNode().getName().substring("node-".length()));
  }

  void advance(long seconds) {
    cluster.advance(Duration.ofSeconds(seconds));
  }

  @Override
  public void close() {
    cluster.close();
  }
}
