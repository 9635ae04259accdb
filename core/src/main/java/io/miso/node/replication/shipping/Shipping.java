package io.miso.node.replication.shipping;

import static java.util.Objects.requireNonNull;

import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchAcknowledgement;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.grpc.replication.v1.SummaryAnswer;
import io.miso.node.codec.DeletionsCodec;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.record.Encodable;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.tombstone.Deletions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.SummaryExchange;
import io.miso.node.replication.fetch.FetchReply;
import io.miso.node.replication.log.LogCodec;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.OutgoingStates;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.outbox.Outgoing;
import io.miso.node.replication.outbox.Outgoing.Item;
import io.miso.node.replication.outbox.Outgoing.Question;
import io.miso.node.replication.outbox.Outgoing.Shipment;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.outbox.PeerTraffic.As;
import io.miso.node.replication.outbox.Queued;
import io.miso.node.replication.outbox.Undelivered;
import io.miso.node.replication.position.Feeds;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns one peer's outbox into frames that the peer accepts, and handles its responses. Data that
 * exceeds the peer's frame limit is not sent. Pure.
 */
public final class Shipping {
  private static final Logger LOG = LoggerFactory.getLogger(Shipping.class);

  /** The tags around a batch, with a margin. */
  private static final int FRAME_OVERHEAD = 1_024;

  private PeerIdentity to;
  private long maxBytes;
  private final Outbox outbox;
  private final Copies copies;
  private final FetchAnswers answers;
  private final PeerTraffic traffic;
  private final Feeds feeds;
  private final Set<String> functionsSent = new HashSet<>();
  private long lastSequence = Long.MIN_VALUE;

  public Shipping(PeerIdentity to, Feeds feeds, Copies copies, PeerTraffic traffic) {
    attached(to);
    this.feeds = feeds;
    this.outbox = feeds.outbox();
    this.copies = copies;
    this.answers = new FetchAnswers(outbox, feeds.objects());
    this.traffic = traffic;
  }

  /** Adopts the identity and limits from the peer's latest handshake. */
  public final void attached(PeerIdentity who) {
    to = who;
    maxBytes = who.maxFrameBytes() - FRAME_OVERHEAD;
  }

  /** A peer that does not want a function gets only its tombstones, and the states that it requests. */
  private Outbox.@Nullable Snapshot snapshot(CrdtKey key) {
    Outbox.Snapshot latest = copies.snapshot(key);
    boolean isForThem = latest == null
        || !latest.isLive()
        || !feeds.isUnwanted(key.object().function())
        || answers.isRequested(key);
    return isForThem ? latest : Outbox.Snapshot.nothing(key);
  }

  /** Returns the next frame, or empty if nothing is queued or the window is full. */
  public Optional<PeerFrame> next(long nowMs) {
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
      List<EncodedStates> items = encode(shipment.items());
      Batch batch = pack(shipment, items);
      PeerFrame frame = withSources(Frames.batch(batch), shipment);
      // The peer applies its limit to inflated entries, too.
      long plainBytes = 0;
      for (EncodedStates each : batch.getEncodedList()) {
        plainBytes += LogCodec.plainBytes(each);
      }
      long bytes = Math.max(frame.getSerializedSize(), plainBytes);
      if (bytes <= maxBytes) {
        count(shipment, items, batch);
        lastSequence = shipment.sequence();
        return Optional.of(frame);
      }
      LOG.error(
          "cannot send a replication batch of {} bytes containing {}: peer {} accepts at most {} bytes per frame",
          bytes,
          keys(shipment).findFirst().map(CrdtKey::toString).orElse("no state"),
          to,
          to.maxFrameBytes());
      traffic.batchUnsent();
      outbox.abandon(shipment.sequence());
    }
  }

  private PeerFrame withSources(PeerFrame frame, Shipment shipment) {
    Map<String, Boolean> hasStates = new TreeMap<>();
    shipment.items().forEach(item -> hasStates.put(item.key().object().function(), true));
    shipment
        .entries()
        .forEach(
            each -> hasStates.merge(each.entry().function(), each.hasStates(), Boolean::logicalOr));
    return withSources(frame, hasStates);
  }

  /** Counts the states in a frame about a fetch or about rights, and adds their sources. Returns any other frame as it is. */
  public PeerFrame prepare(PeerFrame frame) {
    if (frame.hasBatch() || Frames.states(frame).isEmpty()) {
      return frame;
    }
    Map<String, Boolean> hasStates = new TreeMap<>();
    for (EncodedStates each : Frames.states(frame)) {
      String function = LogCodec.functionOf(each);
      hasStates.put(function, true);
      traffic.statesSent(function, As.FULL, false, each.getCount(), each.getSerializedSize());
    }
    return withSources(frame, hasStates);
  }

  private PeerFrame withSources(PeerFrame frame, Map<String, Boolean> hasStates) {

    PeerFrame.Builder tagged = frame.toBuilder();
    hasStates.forEach((function, states) -> tagged.addSources(feeds.source(function, states)));
    if (hasStates.size() == 1) {
      tagged.getSourcesBuilder(0).clearFunction();
    }
    return tagged.build();
  }

  private boolean isGranted(Shipment shipment) {
    return keys(shipment).allMatch(key -> copies.maySend(key));
  }

  private static Stream<CrdtKey> keys(Shipment shipment) {
    return Stream.concat(
        shipment.items().stream().map(Item::key),
        shipment.entries().stream().flatMap(each -> each.entry().keys().stream()));
  }

  /** The peer joined a batch. */
  public void acknowledged(BatchAcknowledgement batch, long nowMs) {
    OptionalLong sentAtMs = outbox.sentAtMs(batch.getSequence());
    int states = outbox.statesIn(batch.getSequence());
    outbox.acknowledge(batch.getSequence(), !batch.getUnsaved(), key -> false);
    if (sentAtMs.isPresent()) {
      traffic.batchAcknowledged(to, states, nowMs - sentAtMs.getAsLong());
    }
    countDelivered(nowMs);
  }

  /** Handles a batch that the peer partly rejected because its heap is full. */
  public void refused(BatchRefusal batch, long nowMs) {
    Set<Long> hashes = new HashSet<>(batch.getLackingList());
    hashes.addAll(batch.getGrowingList());
    answers.handleRefusal(
        batch.getSequence(),
        () -> outbox.acknowledge(
            batch.getSequence(), !batch.getUnsaved(), key -> hashes.contains(KeyHash.of(key))));
    countDelivered(nowMs);
  }

  /**
   * Handles the peer's summary of a large state.
   *
   * @throws MalformedStateException if it is not of a type that this node knows
   */
  public void answered(SummaryAnswer answer, long nowMs) throws MalformedStateException {
    SummaryExchange.answered(answer, outbox, this::snapshot);
    countDelivered(nowMs);
  }

  /**
   * Answers an initial fetch. Large states and the evicted replicas of a whole object are sent before the answer.
   *
   */
  public void answer(
      RestoreRequest request, List<Copies.Copy> replicas, long nowMs, Consumer<PeerFrame> peer) {
    FetchReply reply = FetchReply.of(replicas, FetchReply.room(to.maxFrameBytes()));
    ObjectKey object = Frames.object(request.getAddress());
    long above =
        feeds.isTailing(object.function()) ? feeds.covered(object.function()) : ChangeNumbers.NONE;
    Supplier<Optional<ChangeCursor>> evicted =
        () -> request.getAddress().getName().isEmpty()
            ? copies.evictedChanges(object, above, nowMs)
            : Optional.empty();
    answers.send(
        object, reply.answer(request.getRequest()), reply.left(), evicted, lastSequence, peer);
  }

  /** Answers a fetch of deletions. Large tombstones are sent before the answer. */
  public void answerDeletions(
      RestoreRequest request,
      List<Copies.Copy> states,
      Deletions unsent,
      Consumer<PeerFrame> peer) {
    FetchReply reply = FetchReply.of(states, FetchReply.room(to.maxFrameBytes()));
    answers.send(
        Frames.object(request.getAddress()),
        reply.answer(request.getRequest()).toBuilder()
            .setDeletions(DeletionsCodec.encode(unsent))
            .build(),
        reply.left(),
        Optional::empty,
        lastSequence,
        peer);
  }

  private void countDelivered(long nowMs) {
    for (Undelivered.Delivered change : outbox.undelivered().takeDelivered()) {
      traffic.delivered(change.function(), nowMs - change.sinceMs());
    }
  }

  /** The items of one function share the size of its message equally. */
  private void count(Shipment shipment, List<EncodedStates> items, Batch batch) {
    functionsSent.clear();
    Map<String, Integer> itemBytes = new HashMap<>();
    items.forEach(each ->
        itemBytes.put(LogCodec.functionOf(each), each.getSerializedSize() / each.getCount()));
    boolean anyAgain = false;
    for (Item item : shipment.items()) {
      String function = item.key().object().function();
      anyAgain |= item.due().isResent();
      functionsSent.add(function);
      traffic.statesSent(
          function,
          item.isPart() ? As.DIFFERENCE : As.FULL,
          item.due().isResent(),
          1,
          requireNonNull(itemBytes.get(function)));
    }
    for (Queued.Entry each : shipment.entries()) {
      anyAgain |= each.isResent();
      count(each.entry(), each.isResent());
    }
    traffic.batchSent(batch.getSerializedSize(), anyAgain);
  }

  /** The records share the entry's size equally. */
  private void count(LogEntry entry, boolean again) {
    long bytes = entry.encoded().getSerializedSize();
    long deltaBytes = bytes * entry.deltas() / Math.max(1, entry.size());
    functionsSent.add(entry.function());
    traffic.statesSent(entry.function(), As.DELTA, again, entry.deltas(), deltaBytes);
    traffic.statesSent(
        entry.function(), As.FULL, again, entry.size() - entry.deltas(), bytes - deltaBytes);
  }

  /** Returns the functions in the latest batch. */
  public Set<String> functionsSent() {
    return functionsSent;
  }

  private boolean isUnhurried(Shipment shipment) {
    for (Queued.Entry each : shipment.entries()) {
      if (each.entry().isBulk()) {
        return false;
      }
    }
    return to.uplink() == null && outbox.isUnhurried() && shipment.items().isEmpty();
  }

  private Batch pack(Shipment shipment, List<EncodedStates> items) {
    Batch.Builder batch = Batch.newBuilder()
        .setSequence(shipment.sequence())
        .setUnhurried(isUnhurried(shipment))
        .addAllEncoded(items);
    shipment.entries().forEach(each -> batch.addEncoded(each.entry().encoded()));
    return batch.build();
  }

  private static List<EncodedStates> encode(List<Item> items) {
    OutgoingStates states = new OutgoingStates();
    items.forEach(item -> states.add(item.key(), Encodable.of(item.state()), true));
    return states.encode();
  }
}
