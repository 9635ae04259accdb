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
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.SummaryExchange;
import io.miso.node.replication.fetch.FetchReply;
import io.miso.node.replication.log.LogCodec;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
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
import java.util.HashSet;
import java.util.Iterator;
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
  private final Feeds feeds;
  private final Set<String> functionsSent = new HashSet<>();
  private long lastSequence = Long.MIN_VALUE;

  Shipping(PeerIdentity to, Feeds feeds, Copies copies, PeerTraffic traffic) {
    attached(to);
    this.feeds = feeds;
    this.outbox = feeds.outbox();
    this.copies = copies;
    this.answers = new FetchAnswers(outbox, feeds.objects());
    this.traffic = traffic;
  }

  /** Adopts the identity and limits from the peer's latest handshake. */
  final void attached(PeerIdentity who) {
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
      PeerFrame frame = withSources(Frames.batch(batch), shipment);
      // The peer applies its limit to inflated entries, too.
      long bytes = Math.max(
          frame.getSerializedSize(),
          batch.getEncodedList().stream().mapToLong(LogCodec::plainBytes).sum());
      if (bytes <= maxBytes) {
        count(shipment, batch);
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

  /** Adds the sources to a frame that answers a fetch or a question about rights. Returns any other frame as it is. */
  PeerFrame withSources(PeerFrame frame) {
    List<CrdtUpdate> updates = switch (frame.getFrameCase()) {
      case FETCH_ANSWER -> frame.getFetchAnswer().getUpdatesList();
      case RESTORE_ANSWER -> frame.getRestoreAnswer().getUpdatesList();
      case RIGHTS_ANSWER -> frame.getRightsAnswer().getUpdatesList();
      case RIGHTS_INVITATION -> frame.getRightsInvitation().getUpdatesList();
      default -> List.of();
    };
    if (updates.isEmpty()) {
      return frame;
    }
    Map<String, Boolean> hasStates = new TreeMap<>();
    updates.forEach(update -> hasStates.put(update.getAddress().getFunction(), true));
    return withSources(frame, hasStates);
  }

  private PeerFrame withSources(PeerFrame frame, Map<String, Boolean> hasStates) {
    if (!to.hasPositions()) {
      return frame;
    }
    PeerFrame.Builder tagged = frame.toBuilder();
    hasStates.forEach((function, states) -> tagged.addSources(feeds.source(function, states)));
    if (hasStates.size() == 1) {
      tagged.getSourcesBuilder(0).clearFunction();
    }
    return tagged.build();
  }

  private boolean isGranted(Shipment shipment) {
    return keys(shipment).allMatch(key -> copies.maySend(key.object()));
  }

  private static Stream<CrdtKey> keys(Shipment shipment) {
    return Stream.concat(
        shipment.items().stream().map(Item::key),
        shipment.entries().stream().flatMap(each -> each.entry().keys().stream()));
  }

  /** The peer joined a batch. */
  void acknowledged(BatchAcknowledgement batch, long nowMs) {
    OptionalLong sentAtMs = outbox.sentAtMs(batch.getSequence());
    int states = outbox.statesIn(batch.getSequence());
    outbox.acknowledge(batch.getSequence(), !batch.getUnsaved(), key -> false);
    if (sentAtMs.isPresent()) {
      traffic.batchAcknowledged(to, states, nowMs - sentAtMs.getAsLong());
    }
    countDelivered(nowMs);
  }

  /** Handles a batch that the peer partly rejected because its heap is full. */
  void refused(BatchRefusal batch, long nowMs) {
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
  void answered(SummaryAnswer answer, long nowMs) throws MalformedStateException {
    SummaryExchange.answered(answer, outbox, this::snapshot);
    countDelivered(nowMs);
  }

  /**
   * Answers an initial fetch. Large states and the evicted replicas of a whole object are sent before the answer.
   *
   */
  void answer(
      RestoreRequest request, List<Copies.Copy> replicas, long nowMs, Consumer<PeerFrame> peer) {
    FetchReply reply = FetchReply.of(request, replicas, to.maxFrameBytes());
    ObjectKey object = Frames.object(request.getAddress());
    long above =
        feeds.isTailing(object.function()) ? feeds.covered(object.function()) : ChangeNumbers.NONE;
    Supplier<Optional<ChangeCursor>> evicted =
        () -> request.getAddress().getName().isEmpty()
            ? copies.evictedChanges(object, above, nowMs)
            : Optional.empty();
    for (CrdtUpdate update : reply.answer().getUpdatesList()) {
      String function = update.getAddress().getFunction();
      traffic.stateSent(function, As.FULL, false, update.getSerializedSize());
    }
    answers.send(object, reply, evicted, lastSequence, peer);
  }

  private void countDelivered(long nowMs) {
    for (Undelivered.Delivered change : outbox.undelivered().takeDelivered()) {
      traffic.delivered(change.function(), nowMs - change.sinceMs());
    }
  }

  private void count(Shipment shipment, Batch batch) {
    functionsSent.clear();
    Iterator<CrdtUpdate> updates = batch.getUpdatesList().iterator();
    boolean anyAgain = false;
    for (Item item : shipment.items()) {
      String function = item.key().object().function();
      boolean again = item.due().isResent();
      anyAgain |= again;
      functionsSent.add(function);
      traffic.stateSent(
          function,
          item.isPart() ? As.DIFFERENCE : As.FULL,
          again,
          updates.next().getSerializedSize());
    }
    for (Queued.Entry each : shipment.entries()) {
      LogEntry entry = each.entry();
      long bytes = updates.hasNext() ? 0 : entry.encoded().getSerializedSize();
      for (int i = 0; i < entry.size() && updates.hasNext(); i++) {
        bytes += updates.next().getSerializedSize();
      }
      anyAgain |= each.isResent();
      count(entry, bytes, each.isResent());
    }
    traffic.batchSent(batch.getSerializedSize(), anyAgain);
  }

  /** The records share the entry's size equally. */
  private void count(LogEntry entry, long bytes, boolean again) {
    long deltaBytes = bytes * entry.deltas() / Math.max(1, entry.size());
    functionsSent.add(entry.function());
    traffic.statesSent(entry.function(), As.DELTA, again, entry.deltas(), deltaBytes);
    traffic.statesSent(
        entry.function(), As.FULL, again, entry.size() - entry.deltas(), bytes - deltaBytes);
  }

  /** Returns the functions in the latest batch. */
  Set<String> functionsSent() {
    return functionsSent;
  }

  /** On an uplink with a long interval every byte counts, and a few records take fewer as plain updates, whose addresses are shorter. */
  private boolean isSmallRound(Shipment shipment) {
    return to.hasLongInterval()
        && outbox.statesIn(shipment.sequence()) <= LogEntry.MAX_RECORDS
        && shipment.entries().stream().noneMatch(each -> each.entry().isBulk())
        && shipment.entries().stream().mapToLong(each -> each.entry().weight()).sum()
            <= outbox.bounds().batchBytes();
  }

  private boolean isUnhurried(Shipment shipment) {
    return to.uplink() == null
        && outbox.isUnhurried()
        && shipment.items().isEmpty()
        && shipment.entries().stream().noneMatch(each -> each.entry().isBulk());
  }

  /** The entries that travel as plain updates precede the others. */
  private Batch pack(Shipment shipment) {
    Batch.Builder batch =
        Batch.newBuilder().setSequence(shipment.sequence()).setUnhurried(isUnhurried(shipment));
    @Nullable ObjectKey before = null;
    for (Item item : shipment.items()) {
      batch.addUpdates(Frames.update(Frames.shortAddress(item.key(), before), item.state(), true));
      before = item.key().object();
    }
    boolean isSmallRound = isSmallRound(shipment);
    for (Queued.Entry each : shipment.entries()) {
      if (!isSmallRound && !each.entry().isOversized()) {
        batch.addEncoded(
            to.hasPositions() ? each.entry().encoded() : LogCodec.forEarlierRelease(each.entry()));
        continue;
      }
      for (LogRecord record : each.entry().records()) {
        CrdtAddress address = Frames.shortAddress(record.key(), before);
        batch.addUpdates(
            Frames.update(address, record.delta().state(), record.kind().isFull()));
        before = record.key().object();
      }
    }
    return batch.build();
  }
}
