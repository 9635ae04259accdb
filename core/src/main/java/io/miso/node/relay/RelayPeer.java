package io.miso.node.relay;

import io.miso.grpc.replication.v1.CallAnswer;
import io.miso.grpc.replication.v1.CallFrame;
import io.miso.grpc.replication.v1.CallMessage;
import io.miso.grpc.replication.v1.RelayedCall;
import io.miso.node.operation.ObjectKey;
import io.miso.node.primary.PeerLink;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The open calls on one stream, in both directions. */
final class RelayPeer {
  /** Covers the fields of a message around its call or answer. */
  static final int ENVELOPE_BYTES = 64;

  /** An answer may take this fraction of the heap. Decoded, it takes several times as much. */
  private static final int ANSWER_SHARE = 32;

  /** Leaves space for the largest value of a small node. */
  private static final long MIN_ANSWER_BYTES = 2 << 20;

  final PeerLink link;

  /** True once the peer has shown that it needs no {@link FormSearch}. */
  boolean findsForms;

  private final RouterCore core;
  private final CallChannel channel;
  private final GuestCalls guests;
  private final long maxMessageBytes;
  private final Map<Long, Consumer<CallAnswer>> awaited = new HashMap<>();
  private long lastNumber;
  private boolean isFlushDue;

  RelayPeer(RouterCore core, PeerLink link) {
    this.core = core;
    this.link = link;
    this.maxMessageBytes = core.router.settings.replication().maxFrameBytes();
    this.channel = new CallChannel(link::send, core.router.memory, maxMessageBytes);
    this.guests = new GuestCalls(core, this);
  }

  /** Returns the most that this node sends or accepts as one answer. */
  long maxAnswerBytes() {
    return Math.min(
        maxMessageBytes - ENVELOPE_BYTES,
        Math.max(MIN_ANSWER_BYTES, Runtime.getRuntime().maxMemory() / ANSWER_SHARE));
  }

  RelayedCall.Builder newCall(RelayedCall.Kind kind, ObjectKey object) {
    return RelayedCall.newBuilder()
        .setKind(kind)
        .setFunction(object.function())
        .setObjectId(object.objectId())
        .setMaxAnswerBytes(maxAnswerBytes());
  }

  /** Sends a call, and returns its number. The caller must notice if the stream closes. */
  long call(RelayedCall call, Consumer<CallAnswer> answered) {
    awaited.put(++lastNumber, answered);
    send(CallMessage.newBuilder().setNumber(lastNumber).setCall(call));
    return lastNumber;
  }

  void nextPage(long watch, boolean hasLogs, Consumer<CallAnswer> answered) {
    awaited.put(watch, answered);
    send(CallMessage.newBuilder().setNumber(watch).setNextPage(true).setHasLogs(hasLogs));
  }

  void cancel(long number) {
    awaited.remove(number);
    send(CallMessage.newBuilder().setNumber(number).setCancel(true));
  }

  void send(CallMessage.Builder message) {
    if (!link.isClosed()) {
      channel.add(message.build());
      flushSoon();
    }
  }

  /** The messages that are already in the actor's mailbox share the frame. */
  private void flushSoon() {
    if (!isFlushDue) {
      isFlushDue = true;
      core.execute(() -> {
        isFlushDue = false;
        channel.flush();
      });
    }
  }

  void received(CallFrame frame) {
    try {
      channel.receive(frame).forEach(this::handle);
      flushSoon();
    } catch (IOException e) {
      link.fail("violated the protocol of relayed calls: " + e.getMessage());
    }
  }

  private void handle(CallMessage message) {
    if (!message.hasAnswer()) {
      guests.received(message);
      return;
    }
    Consumer<CallAnswer> answered = awaited.remove(message.getNumber());
    if (answered != null) {
      answered.accept(message.getAnswer());
    }
  }

  void routesChanged() {
    guests.routesChanged();
  }

  void close() {
    guests.close();
    channel.close();
  }
}
