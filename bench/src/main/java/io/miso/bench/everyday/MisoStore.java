package io.miso.bench.everyday;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Directories;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.Wait;
import io.miso.bench.everyday.Workload.Action;
import io.miso.bench.everyday.Workload.Callers;
import io.miso.bench.everyday.Workload.Keys;
import io.miso.bench.load.Window;
import io.miso.node.MisoNode;
import io.miso.sdk.Crdts;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** One or two MISO nodes that run the same function. All load goes to the first node. */
final class MisoStore implements Store {
  static final String FUNCTION = "everyday";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Window WINDOW = new Window(Workload.IN_FLIGHT);

  /** Null if the nodes are embedded. */
  private final @Nullable Daemon daemon;

  private final List<MisoNode> embedded = new ArrayList<>();
  private final List<Miso> sessions = new ArrayList<>();

  private MisoStore(@Nullable Daemon daemon) {
    this.daemon = daemon;
  }

  /** Starts a daemon through the launcher, with the default settings, which include storage. */
  static MisoStore daemon() throws Exception {
    Daemon daemon = new Daemon().start();
    MisoStore store = new MisoStore(daemon);
    store.sessions.add(daemon.client(FUNCTION).callTimeout(TIMEOUT).connect());
    return store.whenConnected();
  }

  /** Starts nodes in this process. */
  static MisoStore embedded(int nodes, boolean withStorage) throws Exception {
    MisoStore store = new MisoStore(null);
    while (store.embedded.size() < nodes) {
      LocalNodes.join(store.embedded, storageSettings(withStorage));
    }
    store.embedded.forEach(node -> store.sessions.add(EmbeddedMiso.of(node, FUNCTION)));
    return store.whenConnected();
  }

  private static Map<String, String> storageSettings(boolean withStorage) throws IOException {
    return withStorage
        ? Map.of("miso.storage.directory", Directories.create().toString())
        : Map.of();
  }

  private MisoStore whenConnected() throws Exception {
    sessions.forEach(miso -> miso.statefulObject().getPNCounter("started").add(1));
    if (hasPeer()) {
      for (Miso miso : sessions) {
        awaitPeer(miso.statefulObject());
      }
    }
    return this;
  }

  @Override
  public List<Long> run(Turn turn) throws Exception {
    try {
      return turn.workload().callers == Callers.PIPELINED
          ? List.of(pipelined(turn))
          : turn.runBlocking(blockingCall(turn));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof MisoException.LimitExceeded limit) {
        throw new Refused(String.valueOf(limit.getMessage()));
      }
      throw e;
    }
  }

  private Turn.Call blockingCall(Turn turn) {
    if (turn.workload().keys == Keys.ONE) {
      PNCounter counter = writable(turn, 0).getPNCounter(turn.crdtName(0));
      return (caller, key, isRead) -> counter.add(1);
    }
    return (caller, key, isRead) -> {
      String name = turn.crdtName(key);
      if (isRead) {
        var unused = object(turn, key).getLWWRegister(name).getValue();
      } else if (turn.workload().action == Action.ADD) {
        writable(turn, key).getPNCounter(name).add(1);
      } else {
        writable(turn, key).getLWWRegister(name).assign(Workload.PAYLOAD);
      }
    };
  }

  private long pipelined(Turn turn) throws InterruptedException, ExecutionException {
    Turn.Operations operations = turn.operations(0);
    return WINDOW.sendFor(turn.length(), number -> write(turn, operations.nextKey()));
  }

  private CompletionStage<?> write(Turn turn, int key) {
    Crdts<String> object = writable(turn, key);
    return turn.workload().action == Action.ADD
        ? object.getPNCounter(turn.crdtName(key)).addAsync(1)
        : object.getLWWRegister(turn.crdtName(key)).assignAsync(Workload.PAYLOAD);
  }

  private StatefulObject object(Turn turn, int key) {
    return sessions.get(0).statefulObject(turn.objectId(key));
  }

  private Crdts<String> writable(Turn turn, int key) {
    Duration ttl = turn.workload().ttl;
    return ttl.isZero() ? object(turn, key) : object(turn, key).withTtl(ttl);
  }

  @Override
  public int port() {
    return daemon == null ? embedded.get(0).port() : daemon.port();
  }

  @Override
  public boolean hasPeer() {
    return sessions.size() > 1;
  }

  @Override
  public void awaitPeer(Turn turn, int[] keys) throws Exception {
    for (String id : Arrays.stream(keys).mapToObj(turn::objectId).distinct().toList()) {
      awaitPeer(sessions.get(0).statefulObject(id));
    }
  }

  private static void awaitPeer(StatefulObject object) throws Exception {
    Wait.until(
        "the peer acknowledges object " + object.id(),
        Duration.ofMillis(20),
        () -> !object.sync(TIMEOUT).acknowledged().isEmpty());
  }

  @Override
  public long[] read(Turn turn, int[] keys, boolean fromPeer) {
    Miso miso = sessions.get(fromPeer ? 1 : 0);
    List<CompletableFuture<Long>> values = new ArrayList<>();
    for (int key : keys) {
      if (values.size() >= Workload.IN_FLIGHT) {
        values.get(values.size() - Workload.IN_FLIGHT).join();
      }
      values.add(read(miso, turn, key).toCompletableFuture());
    }
    return values.stream().mapToLong(CompletableFuture::join).toArray();
  }

  private static CompletionStage<Long> read(Miso miso, Turn turn, int key) {
    StatefulObject object = miso.statefulObject(turn.objectId(key));
    return turn.workload().action == Action.ADD
        ? object.getPNCounter(turn.crdtName(key)).getValueAsync()
        : object.getLWWRegister(turn.crdtName(key)).getValueAsync().thenApply(Store::registerValue);
  }

  @Override
  public Duration serverCpu() {
    return daemon == null ? Duration.ZERO : daemon.process().cpu();
  }

  @Override
  public void close() {
    sessions.forEach(Miso::close);
    embedded.forEach(MisoNode::close);
    if (daemon != null) {
      daemon.close();
    }
  }
}
