package io.miso.redis.server;

import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.command.Command;
import io.miso.redis.command.DiscardedException;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.Flag;
import io.miso.redis.context.KeyspaceListener;
import io.miso.redis.context.Statistics;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One attempt to execute a command in a transaction. It collects the effects, which happen only if the transaction commits. */
final class Run implements Database.Observer {

  /** The estimated heap usage of an event in addition to its key. */
  private static final int EVENT_BYTES = 96;

  private static final int ACTION_BYTES = 48;

  private record Event(ObjectKey database, EventClass type, String name, Key key) {}

  /** The request of a handler to block. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Block(List<DatabaseKey> keys, long timeoutMs, Reply onTimeout, byte[][] retryArgs) {
    long heapBytes() {
      return keys.stream().mapToLong(DatabaseKey::heapBytes).sum();
    }
  }

  private static final class Tally {
    private int calls;
    private int failed;
  }

  final Server server;
  final Session session;
  final DatabaseTransaction transaction;
  final boolean isUnblocking;

  @Nullable
  Block block;

  @Nullable
  Supplier<CompletionStage<Reply>> deferred;

  /** The source of the latest pop from a list. */
  PopRecord.@Nullable Source popped;

  /** True after {@code CLIENT CACHING} inside the transaction. */
  boolean isCaching;

  private @Nullable Database lastDatabase;
  private @Nullable List<Runnable> actions;
  private @Nullable List<Event> events;
  private @Nullable Set<DatabaseKey> changedKeys;
  private @Nullable IdentityHashMap<Statistics.OfCommand, Tally> nestedCalls;
  private @Nullable IdentityHashMap<Class<?>, Object> attachments;
  private @Nullable Set<Key> trackedKeys;
  private @Nullable MonitorLines monitorLines;
  private @Nullable Key lastRead;
  private boolean countsReads;
  private boolean isFlush;
  private long effectBytes;
  private long retainedBytes;
  private int hits;
  private int misses;
  private int changes;
  private int writtenDatabases;

  Run(Server server, Session session, DatabaseTransaction transaction, boolean isUnblocking) {
    this.server = server;
    this.session = session;
    this.transaction = transaction;
    this.isUnblocking = isUnblocking;
  }

  @SuppressWarnings("ReferenceEquality") // a login has one instance per database
  Database database(int index) {
    ObjectKey object = session.login().databases().get(index);
    if (lastDatabase == null || lastDatabase.object() != object) {
      lastDatabase = new Database(transaction, object, server.names, this);
    }
    return lastDatabase;
  }

  /** Prepares the transaction for the next command. */
  void expect(Command command) {
    transaction.expect(command.has(Flag.WRITE), command.has(Flag.BLIND));
    countsReads = command.has(Flag.READONLY);
    lastRead = null;
  }

  @Override
  public void read(ObjectKey database, Key key, boolean exists) {
    if (countsReads && !key.equals(lastRead)) {
      lastRead = key;
      track(key);
      if (exists) {
        hits++;
      } else {
        misses++;
        raise(database, EventClass.KEY_MISS, "keymiss", key);
      }
    }
  }

  private void track(Key key) {
    if (session.tracker != null && session.tracker.tracksReads(isCaching)) {
      trackedKeys = trackedKeys == null ? new LinkedHashSet<>() : trackedKeys;
      if (trackedKeys.add(key)) {
        reserve(EVENT_BYTES + key.name().length());
      }
    }
  }

  /** Adds a command to the output of {@code MONITOR}. A blocked command appears only at its first run. */
  void monitor(Invocation call) {
    if (!server.monitors.of(session).isEmpty()
        && !isUnblocking
        && !call.command().has(Flag.ADMIN)) {
      if (monitorLines == null) {
        monitorLines = new MonitorLines(server.context.settings().clientBufferBytes());
      }
      String origin = call.isInScript() ? "lua" : session.address();
      monitorLines.add(server.clock.millis(), call.selected(), origin, call.command(), call.args());
    }
  }

  @Override
  public void flushed() {
    isFlush = true;
  }

  @Override
  public void changed(ObjectKey database, Key key, boolean isNew) {
    changes++;
    writtenDatabases |= 1 << database.databaseIndex();
    if (isNew) {
      raise(database, EventClass.NEW_KEY, "new", key);
    }
    if (server.observesKeys()) {
      changedKeys = changedKeys == null ? new LinkedHashSet<>() : changedKeys;
      changedKeys.add(new DatabaseKey(database, key));
    }
  }

  void raise(ObjectKey database, EventClass type, String name, Key key) {
    KeyspaceListener listener = server.context.keyspaceListener();
    if (listener != null && listener.wants(database, type)) {
      reserve(EVENT_BYTES + key.name().length());
      events = added(events, new Event(database, type, name, key));
    }
  }

  <T> T attachment(Class<T> type, Supplier<T> factory) {
    attachments = attachments == null ? new IdentityHashMap<>() : attachments;
    return type.cast(attachments.computeIfAbsent(type, absent -> factory.get()));
  }

  void afterCommit(Runnable action) {
    reserve(ACTION_BYTES);
    actions = added(actions, action);
  }

  /** Counts the memory of an effect. Beyond the limit it discards the transaction, because the command may have written already. */
  private void reserve(int bytes) {
    effectBytes += bytes;
    if (effectBytes > server.context.settings().clientBufferBytes()) {
      throw DiscardedException.of(
          session.queue != null,
          "too many keyspace events or other effects are waiting for the commit (setting miso.redis.client-buffer)");
    }
  }

  /** See {@link Invocation#reserve}. */
  void reserveRetained(long bytes) {
    retainedBytes += bytes;
    if (session.retainedBytes() + retainedBytes > server.context.settings().clientBufferBytes()) {
      throw DiscardedException.of(
          session.queue != null,
          "this client would watch, block on or subscribe to too many keys or channels (setting miso.redis.client-buffer)");
    }
  }

  /** Counts a nested command. A script can call millions, so the counts are summed up by command. */
  void countAfterCommit(CommandIndex.Entry entry, Reply reply) {
    nestedCalls = nestedCalls == null ? new IdentityHashMap<>() : nestedCalls;
    Tally tally = nestedCalls.computeIfAbsent(entry.counters(), absent -> new Tally());
    tally.calls++;
    tally.failed += reply instanceof Reply.Failure ? 1 : 0;
  }

  boolean hasChanges() {
    return changes > 0;
  }

  /** Commits the transaction, and applies the effects. */
  void commit() {
    transaction.commit();
    server.statistics.hits.add(hits);
    server.statistics.misses.add(misses);
    server.statistics.changes.add(changes);
    session.addWrittenDatabases(writtenDatabases);
    if (nestedCalls != null) {
      nestedCalls.forEach((counters, tally) -> {
        server.statistics.commands.add(tally.calls);
        session.details.commands += tally.calls;
        counters.calls().add(tally.calls);
        counters.failed().add(tally.failed);
      });
    }
    if (changedKeys != null) {
      changedKeys.forEach(server::changed);
    }
    if (!server.tracking.isEmpty()) {
      updateTracking();
    }
    if (monitorLines != null) {
      monitorLines.sendTo(server.monitors.of(session));
    }
    KeyspaceListener listener = server.context.keyspaceListener();
    if (events != null && listener != null) {
      events.forEach(event -> listener.event(event.database, event.type, event.name, event.key));
    }
    for (int i = 0; actions != null && i < actions.size(); i++) {
      actions.get(i).run();
    }
  }

  /** Reads come first, so that a transaction that reads a key and then changes it invalidates the value that it has read. */
  private void updateTracking() {
    if (trackedKeys != null && session.tracker != null) {
      server.tracking.read(session.tracker, trackedKeys);
    }
    if (isFlush) {
      server.tracking.invalidateAll(session.function());
    } else if (changedKeys != null) {
      server.tracking.changed(
          session.function(), changedKeys.stream().map(DatabaseKey::key).toList(), session);
    }
  }

  private static <T> List<T> added(@Nullable List<T> list, T element) {
    List<T> target = list == null ? new ArrayList<>() : list;
    target.add(element);
    return target;
  }
}
