package io.miso.node.simulation.core;

import io.miso.crdt.AppendLog;
import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.engine.NotReadyException;
import io.miso.node.engine.TransactionRefusedException;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.CrdtKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/** Runs {@link Order}s as {@link DatabaseTransaction}s, as the Redis port would, and checks the values that result. */
final class DatabaseWorkload {
  /** One in this many transactions ends without a commit. */
  private static final int DISCARDED = 10;

  /** Every run of a transaction gets further than the one before, so it waits at most once for each name. */
  private static final int MAX_RUNS = Order.KEYS.size() + 2;

  private final World world;
  private final Random random;
  private final Map<Integer, Order> committed = new HashMap<>();
  private final Set<Integer> acknowledged = new HashSet<>();
  private int started;

  DatabaseWorkload(World world) {
    this.world = world;
    this.random = world.random();
  }

  /** Starts a transaction on a node that runs the function. */
  void step() {
    List<NodeLife> lives = lives().stream()
        .filter(life -> life.place().functions().contains(Order.FUNCTION))
        .toList();
    if (lives.isEmpty()) {
      return;
    }
    NodeLife life = lives.get(random.nextInt(lives.size()));
    Order order = new Order(started++, random);
    boolean commits = random.nextInt(DISCARDED) > 0;
    life.enter(() -> {
      life.called(Order.FUNCTION);
      DatabaseTransaction transaction = life.objects().way().databases().transaction();
      onLoop(life, () -> run(life, transaction, order, commits, 1));
    });
  }

  private List<NodeLife> lives() {
    return world.places().stream().map(Place::life).filter(Objects::nonNull).toList();
  }

  /** Holds back the node's messages until the action ends, as its event loop does. */
  private static void onLoop(NodeLife life, Runnable action) {
    Violation.unless(life.objects().runner().tryEnter(), "the loop of {} is busy", life);
    try {
      action.run();
    } finally {
      life.objects().runner().exit();
    }
  }

  private void run(
      NodeLife life, DatabaseTransaction transaction, Order order, boolean commits, int runs) {
    Violation.unless(runs <= MAX_RUNS, "{} runs {} for the {}th time", life, order, runs);
    try {
      order.apply(transaction);
    } catch (NotReadyException e) {
      world.report().retriedTransactions++;
      transaction.retryWhenReady(() -> run(life, transaction, order, commits, runs + 1));
      return;
    } catch (TransactionRefusedException e) {
      world.trace().note(() -> life + " refuses " + order + ": " + e.refused().message());
      transaction.close();
      return;
    }
    if (commits) {
      world.trace().note(() -> life + " commits " + order);
      transaction.commit();
      committed.put(order.id(), order);
      life.whenSaved(() -> acknowledged.add(order.id()));
    } else {
      transaction.close();
    }
  }

  /** Checks the values on which the nodes agree. */
  void check() {
    AppendLog log = (AppendLog) world.union(Order.LOG);
    List<Integer> logged = Order.ids(log.entries());
    Violation.unless(
        committed.keySet().containsAll(logged) && new HashSet<>(logged).size() == logged.size(),
        "the log has a discarded transaction, or one twice: {}",
        logged);
    if (world.report().faults(FaultKind.CRASH_WITHOUT_DISK) > 0) {
      return;
    }
    Set<Integer> lost = new TreeSet<>(acknowledged);
    logged.forEach(lost::remove);
    Violation.unless(lost.isEmpty(), "the acknowledged transactions {} are lost", lost);
    // A crash may take back an unacknowledged transaction, but only as a whole.
    Order.checkValues(logged.stream().sorted().map(committed::get).toList(), world::union);
    world.report().transactionsChecked += logged.size();
  }

  /** Checks that the value with a TTL is gone. Its last renewal must be long ago. */
  void checkExpired() {
    CrdtKey key = Order.WINDOW;
    for (NodeLife life : lives()) {
      CrdtHandle replica = life.table().get(key);
      Violation.unless(
          replica == null
              || !replica.hasContent()
              || world.report().faults(FaultKind.CLOCK_JUMP) > 0,
          "{} has {} after its expiry",
          life,
          key);
    }
  }
}
