package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchAcknowledgement;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.CrdtUpdate;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.grpc.replication.v1.SummaryAnswer;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.SummaryExchange;
import io.miso.node.replication.exchange.Withheld;
import io.miso.node.replication.fetch.FetchReply;
import io.miso.node.replication.log.LogCodec;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.outbox.LogQueue;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.outbox.Packing.Outgoing;
import io.miso.node.replication.outbox.Packing.Outgoing.Item;
import io.miso.node.replication.outbox.Packing.Outgoing.Kind;
import io.miso.node.replication.outbox.Packing.Outgoing.Question;
import io.miso.node.replication.outbox.Packing.Outgoing.Shipment;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.outbox.Undelivered;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns one peer's outbox into frames that the peer accepts, and handles its responses. Data that
 * exceeds the peer's frame limit is not sent. Pure.
 */
final class Shipping {
  private static final Logger LOG = LoggerFactory.getLogger(Shipping.class);

  /** Tag and length around a batch. */
  private static final int FRAME_OVERHEAD = 16;

  private PeerIdentity to;
  private long maxBytes;
  private final Outbox outbox;
  private final Copies copies;
  private final FetchAnswers answers;
  private final PeerTraffic traffic;
  private final Predicate<String> unwanted;
  private final Set<String> functionsSent = new HashSet<>();
  private long lastSequence = Long.MIN_VALUE;

  /**
   * @param unwanted tests whether the peer does not want a function's updates; it then gets only
   *     tombstones and the states that it requests
   */
  Shipping(
      PeerIdentity to,
      Outbox outbox,
      Copies copies,
      EvictedTransfers evicted,
      PeerTraffic traffic,
      Predicate<String> unwanted) {
    attached(to);
    this.outbox = outbox;
    this.copies = copies;
    this.answers = new FetchAnswers(outbox, evicted);
    this.traffic = traffic;
    this.unwanted = unwanted;
  }

  /** Adopts the identity and limits from the peer's latest handshake. */
  final void attached(PeerIdentity who) {
    to = who;
    maxBytes = who.maxFrameBytes() - FRAME_OVERHEAD;
  }

  private Outbox.@Nullable Snapshot snapshot(CrdtKey key) {
    Outbox.Snapshot latest = copies.snapshot(key);
    boolean isForThem = latest == null
        || !latest.isLive()
        || !unwanted.test(key.object().function())
        || isAsked(key);
    return isForThem ? latest : Outbox.Snapshot.nothing(key);
  }

  /** Returns the next frame, or empty if nothing is queued or the window is full. */
  Optional<PeerFrame> next(long nowMs) {
    while (true) {
      Optional<Outgoing> next = outbox.next(this::snapshot, nowMs);
      if (next.isEmpty()) {
        return Optional.empty();
      }
      if (next.get() instanceof Question question) {
        traffic.asked();
        return Optional.of(Frames.summaryRequest(question));
      }
      Shipment shipment = (Shipment) next.get();
      assert isGranted(shipment) : "a state outside the grant is sent to " + to;
      Batch batch = pack(shipment);
      // The peer applies its limit to inflated entries, too.
      long bytes = Math.max(
          batch.getSerializedSize(),
          batch.getEncodedList().stream().mapToLong(LogCodec::plainBytes).sum());
      if (bytes <= maxBytes) {
        count(shipment, batch);
        lastSequence = shipment.sequence();
        return Optional.of(Frames.batch(batch));
      }
      LOG.error(
          "cannot send a replication batch of {} bytes containing {}: peer {} accepts at most {} bytes per frame",
          bytes,
          shipment.items().isEmpty() ? "log entries" : shipment.items().get(0).key(),
          to,
          to.maxFrameBytes());
      traffic.batchUnsent();
      outbox.abandon(shipment.sequence());
    }
  }

  private boolean isGranted(Shipment shipment) {
    return Stream.concat(
            shipment.items().stream().map(Item::key),
            shipment.entries().stream().flatMap(each -> each.entry().keys().stream()))
        .allMatch(key -> copies.maySend(key.object()));
  }

  /** The peer joined a batch. */
  void acknowledged(BatchAcknowledgement batch, long nowMs) {
    OptionalLong sentAtMs = outbox.sentAtMs(batch.getSequence());
    int states = outbox.statesIn(batch.getSequence());
    outbox.acknowledge(batch.getSequence(), !batch.getUnsaved());
    if (sentAtMs.isPresent()) {
      traffic.batchAcknowledged(to, states, nowMs - sentAtMs.getAsLong());
    }
    countDelivered(nowMs);
  }

  /** Handles a batch that the peer partly rejected because its heap is full. */
  void refused(BatchRefusal batch, Withheld withheld, long nowMs) {
    Set<Long> lacking = new HashSet<>(batch.getLackingList());
    Set<Long> growing = new HashSet<>(batch.getGrowingList());
    Predicate<CrdtKey> isRefused = key -> {
      long hash = KeyHash.of(key);
      if (lacking.contains(hash)) {
        withheld.lacks(key);
      } else if (growing.contains(hash)) {
        withheld.grows(key, nowMs);
      }
      return lacking.contains(hash) || growing.contains(hash);
    };
    answers.handleRefusal(
        batch.getSequence(),
        () -> outbox.acknowledge(batch.getSequence(), !batch.getUnsaved(), isRefused));
    countDelivered(nowMs);
  }

  /** Whether a large state is on its way because the peer asked for it. */
  boolean isAsked(CrdtKey key) {
    return answers.isRequested(key);
  }

  /**
   * Handles the peer's summary of a large state.
   *
   * @throws MalformedStateException if it is not of a type that this node knows
   */
  void answered(SummaryAnswer answer, long nowMs) throws MalformedStateException {
    SummaryExchange.answered(answer, outbox, this::snapshot, nowMs);
    countDelivered(nowMs);
  }

  /**
   * Answers an initial fetch. Large states and the evicted replicas of a whole object are sent before the answer.
   *
   * @param unsettled see {@link io.miso.node.replication.antientropy.AntiEntropy#unsettled}
   */
  void answer(
      RestoreRequest request,
      List<Copies.Copy> replicas,
      Function<ObjectKey, Optional<LongPredicate>> unsettled,
      Consumer<PeerFrame> peer) {
    FetchReply reply = FetchReply.of(request, replicas, to.maxFrameBytes());
    ObjectKey object = Frames.object(request.getAddress());
    Optional<LongPredicate> mayLack =
        request.getAddress().getName().isEmpty() ? unsettled.apply(object) : Optional.empty();
    for (CrdtUpdate update : reply.answer().getUpdatesList()) {
      String function = update.getAddress().getFunction();
      traffic.stateSent(function, Kind.FULL, false, update.getSerializedSize());
    }
    answers.send(object, reply, mayLack, lastSequence, peer);
  }

  private void countDelivered(long nowMs) {
    for (Undelivered.Delivered change : outbox.undelivered().takeDelivered()) {
      traffic.delivered(change.function(), nowMs - change.sinceMs());
    }
  }

  private void count(Shipment shipment, Batch batch) {
    boolean anyAgain = false;
    functionsSent.clear();
    shipment.items().forEach(item -> functionsSent.add(item.key().object().function()));
    for (LogQueue.Queued each : shipment.entries()) {
      anyAgain |= each.again();
      count(each.entry(), each.again());
    }
    for (int i = 0; i < shipment.items().size(); i++) {
      Item item = shipment.items().get(i);
      boolean again = outbox.undelivered().isAgain(shipment.sequence(), item);
      anyAgain |= again;
      traffic.stateSent(
          item.key().object().function(),
          item.kind(),
          again,
          batch.getUpdates(i).getSerializedSize());
    }
    traffic.batchSent(batch.getSerializedSize(), anyAgain);
  }

  /** The records share the entry's size equally. */
  private void count(LogEntry entry, boolean again) {
    long bytes = entry.encoded().getSerializedSize();
    long deltaBytes = bytes * entry.deltas() / Math.max(1, entry.size());
    functionsSent.add(entry.function());
    traffic.statesSent(entry.function(), Kind.DELTA, again, entry.deltas(), deltaBytes);
    traffic.statesSent(
        entry.function(), Kind.FULL, again, entry.size() - entry.deltas(), bytes - deltaBytes);
  }

  /** Returns the functions in the latest batch. */
  Set<String> functionsSent() {
    return functionsSent;
  }

  private Batch pack(Shipment shipment) {
    Batch.Builder batch = Batch.newBuilder().setSequence(shipment.sequence());
    @Nullable ObjectKey before = null;
    for (Item item : shipment.items()) {
      CrdtKey key = item.key();
      CrdtAddress address = Frames.shortAddress(key, before);
      batch.addUpdates(Frames.update(address, item.state(), item.kind().isOfFull()));
      before = key.object();
    }
    shipment.entries().forEach(each -> batch.addEncoded(each.entry().encoded()));
    return batch.build();
  }
}
