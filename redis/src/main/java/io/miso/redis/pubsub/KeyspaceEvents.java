package io.miso.redis.pubsub;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.miso.node.engine.DatabaseListener;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.broadcast.Message;
import io.miso.node.replication.broadcast.Topic;
import io.miso.redis.command.EventClass;
import io.miso.redis.context.KeyspaceListener;
import io.miso.redis.context.ServerContext;
import io.miso.redis.keyspace.Key;
import java.util.HashMap;
import java.util.Map;

/**
 * Publishes keyspace events to this node's subscribers. Events never travel to peers. Each node reports the changes to its own replicas, whatever their
 * origin, so a subscriber gets one event per change.
 */
final class KeyspaceEvents implements KeyspaceListener, DatabaseListener {
  private static final String PARAMETER = "notify-keyspace-events";

  private final Subscriptions subscriptions;

  /** The selections of the functions that have turned events on. */
  private final Map<String, EventSelection> selections = new HashMap<>();

  private KeyspaceEvents(Subscriptions subscriptions) {
    this.subscriptions = subscriptions;
  }

  static void register(ServerContext context, Subscriptions subscriptions) {
    KeyspaceEvents events = new KeyspaceEvents(subscriptions);
    context
        .config()
        .define(PARAMETER, "", letters -> EventSelection.parse(letters).letters());
    context.config().observe(PARAMETER, events::select);
    context.setKeyspaceListener(events);
    context.addDatabaseListener(events);
  }

  private void select(String function, String letters) {
    EventSelection selection = EventSelection.parse(letters);
    if (selection.byKey() || selection.byEvent()) {
      selections.put(function, selection);
    } else {
      selections.remove(function);
    }
  }

  @Override
  public boolean wants(ObjectKey database, EventClass type) {
    EventSelection selection = selections.get(database.function());
    return selection != null && selection.includes(type);
  }

  @Override
  public void event(ObjectKey database, EventClass type, String event, Key key) {
    EventSelection selection = selections.get(database.function());
    if (selection == null || !selection.includes(type) || !subscriptions.has(database.function())) {
      return;
    }
    ByteString keyBytes = UnsafeByteOperations.unsafeWrap(key.bytes());
    ByteString eventBytes = ByteString.copyFromUtf8(event);
    if (selection.byKey()) {
      publish(database, "keyspace", keyBytes, eventBytes);
    }
    if (selection.byEvent()) {
      publish(database, "keyevent", eventBytes, keyBytes);
    }
  }

  private void publish(ObjectKey database, String prefix, ByteString subject, ByteString payload) {
    ByteString channel = ByteString.copyFromUtf8(
            "__" + prefix + "@" + database.databaseIndex() + "__:")
        .concat(subject);
    subscriptions.deliver(
        new Message(new Topic(database.function(), Family.CHANNELS.kind, channel), payload));
  }

  @Override
  public void changed(CrdtKey crdt, Published before, Published after, Cause cause) {
    if (selections.containsKey(crdt.object().function())
        && subscriptions.has(crdt.object().function())) {
      Key key = new Key(crdt.name());
      for (InferredEvent each : InferredEvent.between(before, after, cause)) {
        event(crdt.object(), each.type(), each.name(), key);
      }
    }
  }
}
