package io.miso.redis.server;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.ElementList;
import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.engine.NotReadyException;
import io.miso.node.engine.TransactionRefusedException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ReplyGate;
import io.miso.node.primary.Route;
import io.miso.node.security.RejectionLog;
import io.miso.redis.command.EventClass;
import io.miso.redis.context.KeyspaceListener;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Values;
import io.miso.redis.list.ListWrites;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the records of a function's list pops during one term of its primary. A {@linkplain PopReceipts receipt} deletes a record; without one, its elements return to their list. */
final class PopRequeues {
  private static final Logger LOG = LoggerFactory.getLogger(PopRequeues.class);

  /** Longer than the gate can hold a reply. */
  private static final int PATIENCE_TIMEOUTS = 5;

  /** Longer than a client's node waits for a stored reply. */
  private static final long MIN_PATIENCE_SECONDS = 15;

  @FunctionalInterface
  private interface Work {
    /** Returns the effects, which happen only after the commit. */
    Runnable run(DatabaseTransaction transaction);
  }

  final ReplyGate gate;
  private final Server server;
  private final String function;
  private final ObjectKey records;
  private final long patienceSeconds;
  private final RejectionLog failures = new RejectionLog(LOG, "cannot settle a list pop yet");

  /** The value of {@link #seconds} at each record's latest pop or receipt. */
  private final Map<String, Long> heardAt = new LinkedHashMap<>();

  /** Counts only while this node serves, because no receipt can arrive during an outage or a freeze. */
  private long seconds;

  private boolean hasEarlierRecords;
  private int waitingTransactions;

  PopRequeues(Server server, String function, ReplyGate gate) {
    this.server = server;
    this.function = function;
    this.gate = gate;
    this.records = ObjectKey.popReplies(function);
    this.patienceSeconds = Math.max(
        MIN_PATIENCE_SECONDS,
        server
            .context
            .node()
            .settings()
            .failover()
            .timeout()
            .multipliedBy(PATIENCE_TIMEOUTS)
            .toSeconds());
  }

  /** Starts the wait for a record's receipt, or starts it again. */
  void await(String name) {
    heardAt.put(name, seconds);
  }

  /** Deletes the records of delivered replies. The result is true once no later primary can have them. */
  void settle(Map<String, Long> receipts, Consumer<Boolean> result) {
    receipts.keySet().forEach(name -> heardAt.replace(name, seconds));
    transact(
        transaction -> {
          transaction.prepare(records, receipts.keySet());
          List<String> delivered = receipts.entrySet().stream()
              .filter(each -> isDelivered(read(transaction, each.getKey()), each.getValue()))
              .map(Map.Entry::getKey)
              .toList();
          delivered.forEach(name -> transaction.delete(records, name));
          return () -> {
            delivered.forEach(heardAt::remove);
            gate.whenAnswerable(isSafe -> server.context.execute(() -> result.accept(isSafe)));
          };
        },
        () -> result.accept(false));
  }

  private static boolean isDelivered(@Nullable PopRecord record, long position) {
    return record != null && record.end() <= position;
  }

  private @Nullable PopRecord read(DatabaseTransaction transaction, String name) {
    return PopRecord.decode(transaction.read(records, name));
  }

  /** Runs once per second while this node serves. It repeats the work that has failed. */
  void tick() {
    if (waitingTransactions > 0) {
      return;
    }
    seconds++;
    if (!hasEarlierRecords) {
      transact(this::listEarlierRecords, () -> {});
    }
    for (String name : heardAt.keySet().stream().filter(this::isOverdue).toList()) {
      transact(transaction -> isOverdue(name) ? requeue(transaction, name) : () -> {}, () -> {});
    }
  }

  private boolean isOverdue(String name) {
    return seconds - heardAt.getOrDefault(name, seconds) > patienceSeconds;
  }

  private Runnable listEarlierRecords(DatabaseTransaction transaction) {
    List<String> names = transaction.names(records).stream()
        .filter(PopReplies::hasReceipts)
        .sorted()
        .toList();
    return () -> {
      hasEarlierRecords = true;
      names.forEach(this::await);
    };
  }

  /** The same transaction deletes the record, so no node can requeue or recover it afterwards. */
  private Runnable requeue(DatabaseTransaction transaction, String name) {
    PopRecord record = read(transaction, name);
    if (record == null || record.source() == null) {
      return () -> heardAt.remove(name);
    }
    transaction.delete(records, name);
    Runnable effects = push(transaction, record);
    return () -> {
      heardAt.remove(name);
      effects.run();
    };
  }

  private Runnable push(DatabaseTransaction transaction, PopRecord record) {
    PopRecord.Source source = requireNonNull(record.source());
    ObjectKey object = ObjectKey.database(function, source.database());
    Database database = new Database(transaction, object, server.names, (same, key, isNew) -> {});
    Crdt<?> present = database.find(source.key());
    if (present != null && !(present instanceof ElementList)) {
      return () -> LOG.warn(
          "cannot requeue {} popped element(s) of '{}' in {}, because that key is no longer a list",
          source.count(),
          source.key().name(),
          object);
    }
    List<byte[]> elements = record.lastStrings(source.count());
    for (int i = elements.size() - 1; i >= 0; i--) {
      ListWrites.add(database, source.key(), source.isLast(), Values.of(elements.get(i)));
    }
    return () -> announce(object, source);
  }

  private void announce(ObjectKey database, PopRecord.Source source) {
    LOG.warn(
        "requeued {} element(s) of list '{}' in {}, because no client is known to have received them; a job may run twice",
        source.count(),
        source.key().name(),
        database);
    server.statistics.requeuedElements.add(source.count());
    server.gates.use(function, gate);
    server.changed(new DatabaseKey(database, source.key()));
    server.tracking.changed(function, List.of(source.key()), null);
    KeyspaceListener events = server.context.keyspaceListener();
    if (events != null && events.wants(database, EventClass.LIST)) {
      events.event(database, EventClass.LIST, source.isLast() ? "rpush" : "lpush", source.key());
    }
    server.blocking.serveReadyKeys();
  }

  private void transact(Work work, Runnable failed) {
    attempt(server.databases().transaction(), work, failed);
  }

  private void attempt(DatabaseTransaction transaction, Work work, Runnable failed) {
    Route route = server.primaries().route(function);
    Runnable outcome = failed;
    try {
      if (route.isLocal() && gate.equals(route.gate())) {
        transaction.begin();
        transaction.expect(true, false);
        Runnable effects = work.run(transaction);
        transaction.commit();
        outcome = effects;
      }
    } catch (NotReadyException e) {
      waitingTransactions++;
      transaction.retryWhenReady(() -> {
        waitingTransactions--;
        attempt(transaction, work, failed);
      });
      return;
    } catch (TransactionRefusedException e) {
      failures.warn("the node has refused a change to function '" + function + "' ("
          + e.refused().reason() + ")");
    } catch (RuntimeException e) {
      failures.warn(records + " has a record that causes " + e);
    }
    transaction.close();
    outcome.run();
  }
}
