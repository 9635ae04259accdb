package io.miso.bench.everyday;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One side of a comparison: runs the turns of one workload on one store, and checks the stored values afterwards. */
final class Contender {
  /** A peer has acknowledged all writes before it is read, so a sample of its keys is enough. */
  private static final int PEER_SAMPLE = 2_000;

  private static final Duration QUIET_STEP = Duration.ofMillis(50);
  private static final int MAX_QUIET_STEPS = 200;

  /** The result of one turn. CPU times are in microseconds per operation. */
  record Result(double perSecond, double serverCpu, double clientCpu) {}

  private final String name;
  private final Store store;
  private final Client client;
  private final Ledger ledger;
  private final boolean timesReplication;
  private @Nullable Turn lastTurn;

  /** @param timesReplication whether a turn lasts until the peer has all its writes */
  Contender(String name, Store store, Client client, Ledger ledger, boolean timesReplication) {
    this.name = name;
    this.store = store;
    this.client = client;
    this.ledger = ledger;
    this.timesReplication = timesReplication;
  }

  Result runTurn(Duration length) throws Exception {
    Turn turn = ledger.plan(length);
    lastTurn = turn;
    Duration serverBefore = store.serverCpu();
    Duration clientBefore = client.clientCpu();
    long start = System.nanoTime();
    List<Long> perCaller = client.run(turn);
    if (timesReplication && store.hasPeer()) {
      store.awaitPeer(turn, IntStream.range(0, turn.keys()).toArray());
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    Duration clientCpu = client.clientCpu().minus(clientBefore);
    ledger.record(turn, perCaller);
    awaitQuiet();
    Duration serverCpu = store.serverCpu().minus(serverBefore);
    long operations = perCaller.stream().mapToLong(Long::longValue).sum();
    return new Result(
        operations / seconds,
        serverCpu.toNanos() / 1e3 / operations,
        clientCpu.toNanos() / 1e3 / operations);
  }

  /** Gives commits, checkpoints and replication up to 10 s to finish, so that they do not slow down the other contender's turn. */
  private void awaitQuiet() throws InterruptedException {
    for (int step = 0; step < MAX_QUIET_STEPS; step++) {
      Duration before = cpu();
      Thread.sleep(QUIET_STEP.toMillis());
      if (cpu().minus(before).compareTo(QUIET_STEP.dividedBy(5)) <= 0) {
        return;
      }
    }
  }

  private Duration cpu() {
    return store.serverCpu().plus(client.clientCpu());
  }

  /**
   * Reads back the written keys, and returns how many there are.
   *
   * @throws IllegalStateException if a value is wrong
   */
  int check() throws Exception {
    Turn turn = Objects.requireNonNull(lastTurn, "no turn has run");
    int[] keys = ledger.keysToCheck();
    ledger.check(name, keys, store.read(turn, keys, false));
    if (store.hasPeer()) {
      store.awaitPeer(turn, keys);
      int stride = keys.length / PEER_SAMPLE + 1;
      int[] sample = IntStream.iterate(0, i -> i < keys.length, i -> i + stride)
          .map(i -> keys[i])
          .toArray();
      ledger.check("the peer of " + name, sample, store.read(turn, sample, true));
    }
    return keys.length;
  }
}
