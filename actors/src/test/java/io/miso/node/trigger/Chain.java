package io.miso.node.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.AppendLog;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.TriggerFigures;
import io.miso.grpc.node.v1.TriggerRequest;
import io.miso.grpc.node.v1.TriggerRequest.Action;
import io.miso.grpc.node.v1.TriggerResponse;
import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.grpc.node.v1.TriggerStatus;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Simulated hubs with a trigger, and shops below them. The hubs have the first indexes. */
final class Chain implements AutoCloseable {
  static final String FUNCTION = "pos";
  static final ObjectKey TILL = new ObjectKey(FUNCTION, "till");
  static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

  final SimulatedCluster cluster;
  final Receiver receiver;
  final Set<Integer> down = new TreeSet<>();
  private final int hubs;
  private final Map<String, Object> ofHub;
  private final Map<String, List<String>> appended = new HashMap<>();

  Chain(int hubs, int shops) {
    this(1, hubs, shops, Map.of());
  }

  Chain(long seed, int hubs, int shops, Map<String, ?> hubSettings) {
    this.hubs = hubs;
    this.cluster = SimulatedCluster.of(
        0,
        seed,
        Map.of(
            "miso.storage.mode",
            "sync",
            "miso.storage.directory",
            "data",
            "miso.replication.tombstone-retention",
            "4 s",
            "miso.replication.repair-interval",
            "2 s",
            "miso.replication.batch-bytes",
            "4 KiB",
            "miso.functions.evict-after",
            "3 s",
            "miso.triggers.max-backoff",
            "2 s"));
    List<String> addresses = IntStream.range(0, hubs)
        .mapToObj(hub -> SimulatedCluster.addressOf(hub).toString())
        .toList();
    this.ofHub = Map.of("miso.site.name", "cloud", "miso.discovery.seeds", addresses);
    addresses.forEach(hub -> cluster.startNode(hubWith(hubSettings)));
    for (int shop = 0; shop < shops; shop++) {
      cluster.startNode(Map.of(
          "miso.site.name",
          "shop-" + shop,
          "miso.site.uplinks",
          addresses,
          "miso.site.functions",
          List.of(FUNCTION)));
    }
    this.receiver = new Receiver(cluster.node(0).clock());
    cluster.answerTriggersWith(receiver);
    pass(5_000);
  }

  Map<String, Object> hubWith(Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(ofHub);
    all.putAll(settings);
    return all;
  }

  static TriggerSpec.Builder spec() {
    return TriggerSpec.newBuilder()
        .setFunction(FUNCTION)
        .setObjects("till*")
        .setUrl("http://127.0.0.1/")
        .setSecret(SECRET);
  }

  NodeOperations at(int node) {
    return cluster.node(node).operations();
  }

  private IntStream runningHubs() {
    return IntStream.range(0, hubs).filter(hub -> !down.contains(hub));
  }

  void add(TriggerSpec.Builder spec) {
    ask(Action.ADD, spec);
  }

  TriggerResponse ask(Action action) {
    return ask(action, spec());
  }

  TriggerResponse ask(Action action, TriggerSpec.Builder spec) {
    return cluster.await(at(runningHubs().min().orElseThrow())
        .trigger(TriggerRequest.newBuilder()
            .setAction(action)
            .setName("sales")
            .setSpec(spec)
            .build()));
  }

  List<TriggerStatus> triggers(int node) {
    return cluster.await(at(node).status()).getTriggersList();
  }

  /** Waits until exactly one hub delivers, and returns it. */
  int deliverer() {
    Supplier<IntStream> delivering =
        () -> runningHubs().filter(hub -> triggers(hub).get(0).getDeliversHere());
    await("one hub delivers", () -> delivering.get().count() == 1);
    return delivering.get().min().orElseThrow();
  }

  TriggerFigures figures() {
    return triggers(deliverer()).get(0).getFigures();
  }

  void append(int node, String key, int entries) {
    append(node, key, entries, 0);
  }

  void append(int node, String key, int entries, int maxLength) {
    List<String> all = appended(key);
    List<CompletionStage<Outcome>> writes = cluster.call(() -> IntStream.range(0, entries)
        .mapToObj(each -> {
          all.add(Integer.toString(all.size()));
          return at(node)
              .update(
                  new CrdtKey(TILL, key, CrdtType.LOG),
                  new Update.Append(Value.of(all.size() - 1), maxLength));
        })
        .toList());
    writes.forEach(write -> assertThat(cluster.await(write)).isInstanceOf(Outcome.Done.class));
  }

  List<String> appended(String key) {
    return appended.computeIfAbsent(key, same -> new ArrayList<>());
  }

  void write(int node, String key, CrdtType type, Update update) {
    assertThat(cluster.await(at(node).update(new CrdtKey(TILL, key, type), update)))
        .isInstanceOf(Outcome.Done.class);
  }

  void expire(int node, String log, long ttlMs) {
    write(node, log, CrdtType.LOG, new Update.Expire(ttlMs, true));
  }

  void count(int node, String key) {
    write(node, key, CrdtType.PNCOUNTER, new Update.CounterAdd(1));
  }

  void delete(int node, String key) {
    cluster.await(at(node).delete(TILL, key));
  }

  Optional<Crdt<?>> read(int node, String key) {
    return cluster.await(at(node).lookup(TILL, key));
  }

  int length(int node, String key) {
    return read(node, key).map(log -> ((AppendLog) log).size()).orElse(0);
  }

  void crash(int node) {
    down.add(node);
    cluster.crash(node);
  }

  void stop(int node) {
    cluster.await(cluster.node(node).moveTriggers());
    down.add(node);
    cluster.stop(node);
  }

  void start(int node) {
    down.remove(node);
    cluster.restart(node);
  }

  void pass(long ms) {
    cluster.advanceUntil(Duration.ofMillis(ms), () -> false);
  }

  void await(String what, BooleanSupplier condition) {
    for (int seconds = 0; !condition.getAsBoolean(); seconds++) {
      if (seconds == 180) {
        throw new AssertionError(
            what + ": " + runningHubs().mapToObj(this::triggers).toList());
      }
      pass(1_000);
    }
  }

  /** Waits for a log's entries, and checks their order and that repeats have the same id. */
  void awaitEntries(String key) {
    await(
        "all entries of " + key + " arrive",
        () -> new HashSet<>(receiver.values(key)).containsAll(appended(key)));
    assertThat(receiver.firstValues(key)).isEqualTo(appended(key));
  }

  void assertNoRepeats() {
    assertThat(receiver.accepted.stream().map(Receiver.Seen::id)).doesNotHaveDuplicates();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
