package io.miso.node.replication.outbox;

import io.miso.grpc.node.v1.FunctionTraffic;
import io.miso.grpc.node.v1.LagBucket;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.ReplicationLag;
import io.miso.grpc.node.v1.StateTraffic;
import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Traffic and latency statistics for one peer. Sizes are encoded sizes, which a message caches and
 * needs anyway when it is written. Not thread-safe: the peer's actor owns it.
 */
public final class PeerTraffic {

  /** The number and total size of the frames or batches in one direction. */
  private static final class Messages {
    private long count;
    private long bytes;

    private void add(long size) {
      count++;
      bytes += size;
    }
  }

  private final Messages framesSent = new Messages();
  private final Messages framesReceived = new Messages();
  private final Messages batchesSent = new Messages();
  private final Messages batchesReceived = new Messages();
  private long batchesSentAgain;
  private long batchesAcknowledged;
  private long batchesUnsent;
  private long fullStatesSent;
  private long questions;
  private long repairRounds;
  private long repaired;
  private long refused;
  private final StateCounts sent = new StateCounts();
  private final StateCounts received = new StateCounts();
  private final Lag lag = new Lag();
  private final FunctionCounts functions;

  private final PeerEvents events;

  /** @param mostFunctions the maximum number of functions with statistics of their own */
  public PeerTraffic(int mostFunctions, PeerEvents events) {
    this.events = events;
    this.functions = new FunctionCounts(mostFunctions);
  }

  /** Sets the functions that this node now runs, keeps or holds. */
  public void ownRow(FunctionRow row) {
    functions.here(row.getFunctionsList().stream()
        .map(FunctionEntry::getFunction)
        .collect(Collectors.toSet()));
  }

  /** Counts a sent frame of any kind, even if another counter also includes it. */
  public void frameSent(PeerFrame frame) {
    framesSent.add(frame.getSerializedSize());
  }

  /** Counts a received frame of any kind, even if another counter also includes it. */
  public void frameReceived(PeerFrame frame) {
    framesReceived.add(frame.getSerializedSize());
  }

  /**
   * Counts a sent batch.
   *
   * @param again true if some of it was sent before
   */
  public void batchSent(long bytes, boolean again) {
    batchesSent.add(bytes);
    batchesSentAgain += again ? 1 : 0;
  }

  public void batchAcknowledged(PeerIdentity by, int crdts, long tookMs) {
    batchesAcknowledged++;
    events.answered(by, crdts, tookMs);
  }

  /** Counts a batch that is too large for the peer. */
  public void batchUnsent() {
    batchesUnsent++;
  }

  public void batchReceived(long bytes) {
    batchesReceived.add(bytes);
  }

  /**
   * Counts states that were sent.
   *
   * @param again true if they were sent before
   */
  public void statesSent(String function, As kind, boolean again, int count, long bytes) {
    As as = again ? As.AGAIN : kind;
    sent.add(as, count, bytes);
    functions.of(function).ifPresent(exchanged -> exchanged.sent.add(as, count, bytes));
    fullStatesSent += kind == As.DELTA ? 0 : count;
  }

  public void statesReceived(String function, boolean full, int count, long bytes) {
    As as = full ? As.FULL : As.DELTA;
    received.add(as, count, bytes);
    functions.of(function).ifPresent(exchanged -> exchanged.received.add(as, count, bytes));
  }

  /** Records the time from a change's first local update to its acknowledgement. */
  public void delivered(String function, long lagMs) {
    events.acknowledged(lagMs);
    lag.add(lagMs);
    functions.of(function).ifPresent(exchanged -> exchanged.lag.add(lagMs));
  }

  /** Counts a request for the peer's summary of a large state. */
  public void asked() {
    questions++;
  }

  /** Counts an audit that this node started. */
  public void repairRound() {
    repairRounds++;
  }

  /** Counts a CRDT that an audit found to differ. */
  public void repaired() {
    repaired++;
  }

  /** Counts states from the peer that were rejected because the heap is full. */
  public void refused(int states) {
    refused += states;
  }

  public void into(PeerStatus.Builder status, Undelivered undelivered, long nowMs) {
    OptionalLong oldestMs = undelivered.oldestMs();
    Map<String, Long> ages = new HashMap<>(undelivered.oldestMsByFunction());
    ages.replaceAll((function, sinceMs) -> nowMs - sinceMs);
    status
        .setBatchesSent(batchesSent.count)
        .setBatchesReceived(batchesReceived.count)
        .setBatchesSentAgain(batchesSentAgain)
        .setBatchesAcknowledged(batchesAcknowledged)
        .setBatchesUnsent(batchesUnsent)
        .setStateBytesSent(batchesSent.bytes)
        .setStateBytesReceived(batchesReceived.bytes)
        .setFullStatesSent(fullStatesSent)
        .setLag(lag.status())
        .setOldestUnacknowledgedMs(oldestMs.isPresent() ? nowMs - oldestMs.getAsLong() : 0)
        .setSent(sent.status())
        .setReceived(received.status())
        .setRepairRounds(repairRounds)
        .setCrdtsRepaired(repaired)
        .setStatesRefused(refused)
        .setQuestionsAsked(questions)
        .setFramesSent(framesSent.count)
        .setFramesReceived(framesReceived.count)
        .setFrameBytesSent(framesSent.bytes)
        .setFrameBytesReceived(framesReceived.bytes)
        .addAllTraffic(functions.status(ages));
  }

  /**
   * The traffic with one peer, per function. A function becomes known only after its first state
   * arrives, so unknown functions are counted too. A peer may name any number of them, so they are
   * counted only while there is space. Not thread-safe.
   */
  static final class FunctionCounts {

    /** The statistics of one function. */
    static final class Exchanged {
      final StateCounts sent = new StateCounts();
      final StateCounts received = new StateCounts();
      final Lag lag = new Lag();
    }

    private final int most;
    private final Map<String, Exchanged> byFunction = new TreeMap<>();
    private final Set<String> here = new HashSet<>();

    FunctionCounts(int most) {
      this.most = most;
    }

    /**
     * Sets the functions that this node now runs, keeps or holds, and discards the counts of
     * removed ones.
     */
    void here(Set<String> functions) {
      here.removeAll(functions);
      byFunction.keySet().removeAll(here);
      here.clear();
      here.addAll(functions);
    }

    /** Returns the function's statistics, or empty if there are too many functions. */
    Optional<Exchanged> of(String function) {
      if (byFunction.size() >= most && !byFunction.containsKey(function)) {
        byFunction.keySet().retainAll(here);
        if (byFunction.size() >= most) {
          return Optional.empty();
        }
      }
      return Optional.of(byFunction.computeIfAbsent(function, f -> new Exchanged()));
    }

    /**
     * Returns the traffic of the functions that this node knows.
     *
     * @param oldestMs the age of the oldest unacknowledged local update, by function
     */
    List<FunctionTraffic> status(Map<String, Long> oldestMs) {
      Set<String> known = new TreeSet<>(byFunction.keySet());
      known.retainAll(here);
      known.addAll(oldestMs.keySet());
      List<FunctionTraffic> all = new ArrayList<>();
      for (String function : known) {
        Exchanged exchanged = byFunction.getOrDefault(function, new Exchanged());
        all.add(FunctionTraffic.newBuilder()
            .setFunction(function)
            .setStatesSent(exchanged.sent.count())
            .setStatesReceived(exchanged.received.count())
            .setLag(exchanged.lag.status())
            .setOldestUnacknowledgedMs(oldestMs.getOrDefault(function, 0L))
            .setSent(exchanged.sent.status())
            .setReceived(exchanged.received.status())
            .build());
      }
      return all;
    }
  }

  /** How long changes took until a peer acknowledged them. Not thread-safe. */
  static final class Lag {
    /** The last bucket has no bound. */
    private static final long[] BOUNDS_MS = {
      50, 100, 200, 400, 800, 1_600, 3_200, 6_400, 12_800, 60_000
    };

    private final long[] buckets = new long[BOUNDS_MS.length + 1];
    private long count;
    private long sumMs;
    private long maxMs;

    void add(long lagMs) {
      count++;
      sumMs += lagMs;
      maxMs = Math.max(maxMs, lagMs);
      int bucket = 0;
      while (bucket < BOUNDS_MS.length && lagMs > BOUNDS_MS[bucket]) {
        bucket++;
      }
      buckets[bucket]++;
    }

    ReplicationLag status() {
      ReplicationLag.Builder status =
          ReplicationLag.newBuilder().setCount(count).setSumMs(sumMs).setMaxMs(maxMs);
      for (int i = 0; i < buckets.length; i++) {
        long upToMs = i < BOUNDS_MS.length ? BOUNDS_MS[i] : 0;
        status.addBuckets(LagBucket.newBuilder().setUpToMs(upToMs).setCount(buckets[i]));
      }
      return status.build();
    }
  }

  /** The category in which a state is counted. */
  public enum As {
    DELTA,
    FULL,
    DIFFERENCE,
    AGAIN
  }

  /** The number and encoded size of the states in one direction, by category. Not thread-safe. */
  static final class StateCounts {

    private final StateTraffic.Builder counted = StateTraffic.newBuilder();

    void add(As as, int count, long size) {
      switch (as) {
        case DELTA ->
          counted
              .setDeltas(counted.getDeltas() + count)
              .setDeltaBytes(counted.getDeltaBytes() + size);
        case FULL ->
          counted
              .setFullStates(counted.getFullStates() + count)
              .setFullStateBytes(counted.getFullStateBytes() + size);
        case DIFFERENCE ->
          counted
              .setDifferences(counted.getDifferences() + count)
              .setDifferenceBytes(counted.getDifferenceBytes() + size);
        case AGAIN ->
          counted
              .setAgain(counted.getAgain() + count)
              .setAgainBytes(counted.getAgainBytes() + size);
      }
    }

    /** All states. */
    long count() {
      return counted.getDeltas()
          + counted.getFullStates()
          + counted.getDifferences()
          + counted.getAgain();
    }

    StateTraffic status() {
      return counted.build();
    }
  }

  /**
   * Passes replication events to the node's metrics and tracing observers, if there are any.
   * Thread-safe.
   */
  public static final class PeerEvents {

    /** Called by actors, so it must return quickly. */
    public interface Observer {

      /** Reports the time from a change's first local update to its acknowledgement by a peer. */
      void acknowledged(long lagMs);

      /** Reports the outcome of fetching a CRDT or an object from peers. */
      void restored(Restored result);
    }

    /** Called by actors, so it must return quickly. */
    public interface BatchObserver {

      /**
       * Reports a peer's acknowledgement of a batch, with its number of CRDTs and its round-trip
       * time.
       */
      void answered(PeerIdentity peer, int crdts, long tookMs);
    }

    /** The outcome of a fetch. */
    public enum Restored {
      /** A peer had data. */
      FOUND,
      /** No peer had data, or there was no peer to ask. */
      NOTHING,
      /** A peer timed out, and no other peer had data. */
      TIMEOUT
    }

    private volatile @Nullable Observer observer;
    private volatile @Nullable BatchObserver ofBatches;

    /** Replaces the observer; null removes it. */
    public void tell(@Nullable Observer told) {
      observer = told;
    }

    /** Replaces the batch observer; null removes it. */
    public void tellOfBatches(@Nullable BatchObserver told) {
      ofBatches = told;
    }

    public void answered(PeerIdentity peer, int crdts, long tookMs) {
      @Nullable BatchObserver told = ofBatches;
      if (told != null) {
        told.answered(peer, crdts, tookMs);
      }
    }

    public void acknowledged(long lagMs) {
      @Nullable Observer told = observer;
      if (told != null) {
        told.acknowledged(lagMs);
      }
    }

    public void restored(Restored result) {
      @Nullable Observer told = observer;
      if (told != null) {
        told.restored(result);
      }
    }
  }
}
