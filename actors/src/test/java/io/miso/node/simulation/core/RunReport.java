package io.miso.node.simulation.core;

import java.util.EnumMap;
import java.util.Map;

/** What happened in one run, or in several. */
final class RunReport {
  private final Map<FaultKind, Long> faults = new EnumMap<>(FaultKind.class);
  long runs;
  long operations;
  long frames;
  long batches;
  long bytes;
  long restoresChecked;
  long catchUpsChecked;
  long syncsChecked;
  long valuesChecked;
  long dropped;

  /** Copies that left memory. */
  long evicted;

  /** Those of them that came back. */
  long cameBack;

  /** How often a node was seen to show a counter no more, while clocks were wrong. */
  long endsChecked;

  /** CRDTs of which an old backup lacked something when a node started from it. */
  long outdated;

  /** First reads of states that are larger than a batch. */
  long readsInParts;

  /** Changes that were over after a while. */
  long expiring;

  /** Updates that were applied together with others. */
  long joint;

  /** Sales of what was left of stocks in quiet. */
  long sold;

  /** Requests for rights, and invitations to receive some. */
  long rightsFrames;

  /** Continuously spreading stocks whose shares were checked. */
  long sharesChecked;

  /** Runs of database transactions that had to wait for the disk or for peers. */
  long retriedTransactions;

  /** Database transactions whose effects were found in the final values. */
  long transactionsChecked;

  /** Ids that came from another node than the previous id. */
  long idsAfterMoves;

  long summaries;

  /** Key ranges of scans. */
  long bulkRanges;

  /** Batches of which a full node did not take all. */
  long refusals;

  long leasesEnded;
  long leasesRenewed;

  /** Faults that struck; a link that may lose frames is one, however many it loses. */
  long strikes;

  void fault(FaultKind kind) {
    faults.merge(kind, 1L, Long::sum);
  }

  long faults(FaultKind kind) {
    return faults.getOrDefault(kind, 0L);
  }

  void add(RunReport other) {
    other.faults.forEach((kind, count) -> faults.merge(kind, count, Long::sum));
    runs += other.runs;
    operations += other.operations;
    frames += other.frames;
    batches += other.batches;
    bytes += other.bytes;
    restoresChecked += other.restoresChecked;
    catchUpsChecked += other.catchUpsChecked;
    syncsChecked += other.syncsChecked;
    valuesChecked += other.valuesChecked;
    dropped += other.dropped;
    evicted += other.evicted;
    cameBack += other.cameBack;
    retriedTransactions += other.retriedTransactions;
    transactionsChecked += other.transactionsChecked;
    idsAfterMoves += other.idsAfterMoves;
    endsChecked += other.endsChecked;
    outdated += other.outdated;
    readsInParts += other.readsInParts;
    expiring += other.expiring;
    joint += other.joint;
    sold += other.sold;
    rightsFrames += other.rightsFrames;
    sharesChecked += other.sharesChecked;
    summaries += other.summaries;
    bulkRanges += other.bulkRanges;
    refusals += other.refusals;
    leasesEnded += other.leasesEnded;
    leasesRenewed += other.leasesRenewed;
    strikes += other.strikes;
  }

  /** What was sent since. */
  RunReport since(RunReport before) {
    RunReport since = new RunReport();
    since.frames = frames - before.frames;
    since.batches = batches - before.batches;
    since.bytes = bytes - before.bytes;
    return since;
  }

  @Override
  public String toString() {
    return String.format(
        "%d runs, %d operations, %d updates in batches, %d frames, %d MB, %d summaries, %d refusals; %d copies dropped, %d evicted, %d of them back; %d leases ended, %d of them begun again; checked %d restores, %d syncs, %d values, %d sales; %d strikes, faults %s",
        runs,
        operations,
        joint,
        frames,
        bytes >> 20,
        summaries,
        refusals,
        dropped,
        evicted,
        cameBack,
        leasesEnded,
        leasesRenewed,
        restoresChecked,
        syncsChecked,
        valuesChecked,
        sold,
        strikes,
        faults);
  }
}
