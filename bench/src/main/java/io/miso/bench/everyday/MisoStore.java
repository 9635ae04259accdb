package io.miso.bench.everyday;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Wait;
import io.miso.bench.everyday.Workload.Action;
import io.miso.bench.everyday.Workload.Callers;
import io.miso.bench.everyday.Workload.Keys;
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
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** One or two MISO nodes that run the same function. All load goes to the first node. */
final class MisoStore implements Store {
  static final String FUNCTION = "everyday";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Null if the nodes are embedded. */
  private final @Nullable MeasuredProcess daemon;

  private final List<MisoNode> embedded = new ArrayList<>();
  private final List<Miso> sessions = new ArrayList<>();

  private MisoStore(@Nullable MeasuredProcess daemon) {
    this.daemon = daemon;
  }

  /** Starts a daemon through the launcher, with the default settings, which include storage. */
  static MisoStore daemon() throws Exception {
    MeasuredProcess daemon = Daemon.start(
        new ProcessBuilder(Daemon.command()), Daemon.directory(), Map.of("MISO_SEEDS", ""));
    MisoStore store = new MisoStore(daemon);
    store.sessions.add(Miso.builder()
        .environment(Map.of())
        .host("127.0.0.1")
        .port(daemon.port())
        .function(FUNCTION)
        .connectTimeout(TIMEOUT)
        .callTimeout(TIMEOUT)
        .connect());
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
    return withStorage ? Map.of("miso.storage.directory", Daemon.directory().toString()) : Map.of();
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
          : BlockingCallers.run(turn, blockingCall(turn));
    } catch (ExecutionException e) {
      Throwable cause =
          e.getCause() instanceof CompletionException wrapper ? wrapper.getCause() : e.getCause();
      if (cause instanceof MisoException.LimitExceeded limit) {
        throw new Refused(String.valueOf(limit.getMessage()));
      }
      throw e;
    }
  }

  private BlockingCallers.Call blockingCall(Turn turn) {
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
    Semaphore window = new Semaphore(Workload.IN_FLIGHT);
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    Turn.Operations operations = turn.operations(0);
    long end = System.nanoTime() + turn.length().toNanos();
    long sent = 0;
    do {
      window.acquire();
      write(turn, operations.nextKey()).whenComplete((result, error) -> {
        if (error != null) {
          failure.compareAndSet(null, error);
        }
        window.release();
      });
      sent++;
    } while (failure.get() == null && System.nanoTime() - end < 0);
    window.acquire(Workload.IN_FLIGHT);
    if (failure.get() != null) {
      throw new ExecutionException(failure.get());
    }
    return sent;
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
    return daemon == null ? Duration.ZERO : daemon.cpu();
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
