package io.miso.node.membership.rejoin;

import io.miso.crdt.Crdt;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.recovery.aside.ExportFile;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recovers the states of a previous identity. They may not fit into memory, so it runs one {@link Return} per part, each with its own export file. It blocks on the disk. */
public final class ReturnCore implements Core<Consumer<ReturnCore>>, Return.Effects {
  /** The interval of the check for peers, and the minimum backoff after a failure. */
  public static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

  public static final Duration EXPORT_AGAIN = Duration.ofSeconds(30);

  /** Generous, because large states take time and no caller waits for this. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(1);

  private static final int MAX_PART_STATES = 20_000;
  private static final long MAX_PART_BYTES = 8 << 20;

  private static final String LOOK = "look";
  private static final Logger LOG = LoggerFactory.getLogger(ReturnCore.class);

  private final NodeId heldAs;
  private final boolean isOutdated;
  private final Present present;
  private final Iterator<Map.Entry<CrdtKey, Crdt<?>>> held;
  private final Path directory;
  private final long startedMs;
  private final Runner<Consumer<ReturnCore>> runner;
  private final NodeClock clock;
  private Return returning;
  private boolean leaving;

  /** The last object of the current part, which may continue in the next one. */
  private @Nullable ObjectKey lastObject;

  /** The object that the previous part has fetched already. */
  private @Nullable ObjectKey fetched;

  private int files;
  private int joined;
  private int unreached;

  /** The number of CRDTs in the files. Expired ones are left out. */
  private int exported;

  private ReturnCore(
      NodeId heldAs,
      boolean isOutdated,
      Iterable<Map.Entry<CrdtKey, Crdt<?>>> held,
      Path directory,
      long startedMs,
      NodeClock clock,
      Present present,
      Runner<Consumer<ReturnCore>> runner) {
    this.heldAs = heldAs;
    this.isOutdated = isOutdated;
    this.held = held.iterator();
    this.present = present;
    this.directory = directory;
    this.startedMs = startedMs;
    this.clock = clock;
    this.runner = runner;
    this.returning = new Return(readPart(), this);
    runner.tellEvery(LOOK, LOOK_INTERVAL, ReturnCore::look);
    runner.tell(ReturnCore::look);
  }

  private Map<CrdtKey, Crdt<?>> readPart() {
    Map<CrdtKey, Crdt<?>> part = new LinkedHashMap<>();
    fetched = lastObject;
    for (long bytes = 0;
        bytes < MAX_PART_BYTES && part.size() < MAX_PART_STATES && held.hasNext(); ) {
      Map.Entry<CrdtKey, Crdt<?>> next = held.next();
      if (!next.getValue().isEmpty()) {
        part.put(next.getKey(), next.getValue());
        bytes += next.getValue().weight();
        lastObject = next.getKey().object();
      }
    }
    return part;
  }

  private void nextPart() {
    returning = new Return(readPart(), this);
    if (leaving) {
      returning.leaving();
    } else {
      returning.begin();
    }
  }

  /** The names of the files differ by a millisecond each. */
  private Path file(int index) {
    return ExportFile.in(directory, heldAs, startedMs + index);
  }

  /**
   * Creates the state machine that recovers the states held under a removed node id. After a
   * failure it restarts from the beginning, which is safe because joins are idempotent.
   *
   * @param isOutdated true if the states are from an old backup; those that the other holders lack are then exported, even if they have the CRDT
   * @param held the states, grouped by object
   * @param directory the directory for export files
   */
  public static Function<Runner<Consumer<ReturnCore>>, Core<Consumer<ReturnCore>>> of(
      NodeId heldAs,
      boolean isOutdated,
      Iterable<Map.Entry<CrdtKey, Crdt<?>>> held,
      Path directory,
      NodeClock clock,
      Present present) {
    long startedMs = clock.millis();
    return runner ->
        new ReturnCore(heldAs, isOutdated, held, directory, startedMs, clock, present, runner);
  }

  @Override
  public void handle(Consumer<ReturnCore> message) {
    message.accept(this);
  }

  /** Finishes immediately, because the node is leaving. */
  public void leave() {
    runner.cancel(LOOK);
    leaving = true;
    returning.leaving();
  }

  private void look() {
    if (present.hearsOthers()) {
      runner.cancel(LOOK);
      returning.begin();
    }
  }

  @Override
  public void ask(ObjectKey object) {
    if (object.equals(fetched)) {
      runner.tell(core -> core.answered(object, 0));
      return;
    }
    var unused = present.ask(object).handle((missed, failure) -> {
      runner.tell(core -> core.answered(object, failure == null ? missed : 1));
      return null;
    });
    runner.tellAfter(object, ANSWER_TIMEOUT, core -> core.answered(object, 1));
  }

  private void answered(ObjectKey object, int missed) {
    runner.cancel(object);
    returning.answered(object, missed, this::mayJoin);
  }

  private boolean mayJoin(CrdtKey key, Crdt<?> state) {
    return isOutdated
        ? !present.hasOtherHolders(key) || present.includes(key, state)
        : present.hasFromOthers(key);
  }

  @Override
  public void join(CrdtKey key, Crdt<?> state) {
    present.join(key, state, () -> runner.tell(core -> core.returning.joined(key)));
  }

  @Override
  public void export(Map<CrdtKey, Crdt<?>> states) {
    Map<CrdtKey, Crdt<?>> unexpired = new LinkedHashMap<>();
    long nowMs = clock.millis();
    states.forEach((key, state) -> unexpired.put(key, state.at(nowMs)));
    unexpired.values().removeIf(state -> !state.isLive());
    Path file = file(files);
    try {
      if (!unexpired.isEmpty()) {
        ExportFile.write(file, unexpired);
        exported += unexpired.size();
        files++;
      }
    } catch (IOException e) {
      LOG.error(
          "{} CRDTs of previous identity {} cannot be exported to {}: {}. No peer has them, and a node without storage loses them"
              + " if it stops. Retrying every {} s; check MISO_EXPORT_DIR.",
          unexpired.size(),
          heldAs,
          file,
          e.toString(),
          EXPORT_AGAIN.toSeconds());
      returning.notExported();
      return;
    }
    returning.exported();
  }

  @Override
  public void tryLater() {
    runner.tellAfter("again", EXPORT_AGAIN, core -> core.returning.again());
  }

  @Override
  public void over(Return.Outcome outcome) {
    joined += outcome.joined();
    unreached = Math.max(unreached, outcome.unreached());
    if (held.hasNext()) {
      runner.tell(ReturnCore::nextPart);
      return;
    }
    runner.stop();
    LOG.warn(
        "recovered the data of previous identity {}: merged {} CRDTs that peers also have, exported {} that no peer has{}{}",
        heldAs,
        joined,
        exported,
        exported == 0
            ? ""
            : " to " + file(0) + (files > 1 ? " and " + (files - 1) + " more files" : ""),
        unreached == 0
            ? ""
            : " (" + unreached + " peers that may have some of them were unreachable)");
  }
}
