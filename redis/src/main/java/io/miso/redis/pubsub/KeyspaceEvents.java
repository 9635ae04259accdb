package io.miso.redis.pubsub;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.miso.grpc.replication.v1.ExpiryEvent;
import io.miso.node.engine.DatabaseListener.Cause;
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
final class KeyspaceEvents implements KeyspaceListener {
  private static final String PARAMETER = "notify-keyspace-events";

  private final ServerContext context;
  private final Subscriptions subscriptions;
  private final HeldExpiries held;

  /** The selections of the functions that have turned events on. */
  private final Map<String, EventSelection> selections = new HashMap<>();

  private KeyspaceEvents(ServerContext context, Subscriptions subscriptions) {
    this.context = context;
    this.held = new HeldExpiries(context, this::release);
    this.subscriptions = subscriptions;
  }

  static void register(ServerContext context, Subscriptions subscriptions) {
    KeyspaceEvents events = new KeyspaceEvents(context, subscriptions);
    context
        .config()
        .define(PARAMETER, "", letters -> EventSelection.parse(letters).letters());
    context.config().observe(PARAMETER, events::select);
    context.setKeyspaceListener(events);
    context.addMovableState(events.held);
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
  public void changed(
      CrdtKey crdt, Published before, Published after, Cause cause, boolean isAdmitted) {
    String function = crdt.object().function();
    if (!selections.containsKey(function)) {
      return;
    }
    Key key = new Key(crdt.name());
    boolean isExpiry = cause != Cause.PEER
        && before.isLive()
        && before.nextMs() <= context.clock().millis();
    if (isExpiry && !(isAdmitted && context.node().primaries().route(function).isLocal())) {
      InferredEvent.between(before, after, cause)
          .forEach(each -> hold(crdt.object(), each, key, before.nextMs()));
    } else if (isAdmitted
        && subscriptions.has(function)
        && !(isExpiry && held.isReported(function, before.nextMs()))) {
      InferredEvent.between(before, after, cause)
          .forEach(each -> event(crdt.object(), each.type(), each.name(), key));
    }
  }

  private void hold(ObjectKey database, InferredEvent event, Key key, long deadlineMs) {
    if (wants(database, event.type())) {
      held.hold(
          database.function(),
          ExpiryEvent.newBuilder()
              .setDatabase(database.databaseIndex())
              .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
              .setName(event.name())
              .setType(event.type().name())
              .setDeadlineMs(deadlineMs)
              .build());
    }
  }

  private void release(String function, ExpiryEvent expiry) {
    event(
        ObjectKey.database(function, expiry.getDatabase()),
        EventClass.valueOf(expiry.getType()),
        expiry.getName(),
        Key.of(expiry.getKey().toByteArray()));
  }
}
