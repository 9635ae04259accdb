package io.miso.node.membership.rejoin;

import io.miso.crdt.Crdt;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one {@link Return}: its timers, its way to the node as it is, and its file. It blocks while it writes that. */
public final class ReturnCore implements Core<Consumer<ReturnCore>>, Return.Effects {
  /** What a failed one waits before it begins anew, at least and at most. */
  public static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

  public static final Duration EXPORT_AGAIN = Duration.ofSeconds(30);

  /** Large states take their time; nobody waits for this. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(1);

  private static final String LOOK = "look";
  private static final Logger LOG = LoggerFactory.getLogger(ReturnCore.class);

  private final NodeId heldAs;
  private final Present present;
  private final Path file;
  private final Runner<Consumer<ReturnCore>> runner;
  private final Return returning;
  private final NodeClock clock;

  /** How many CRDTs the file has: expired ones are left out. */
  private int exported;

  private ReturnCore(
      NodeId heldAs,
      Map<CrdtKey, Crdt<?>> held,
      Path file,
      NodeClock clock,
      Present present,
      Runner<Consumer<ReturnCore>> runner) {
    this.heldAs = heldAs;
    this.present = present;
    this.file = file;
    this.clock = clock;
    this.runner = runner;
    this.returning = new Return(held, this);
    runner.tellEvery(LOOK, LOOK_INTERVAL, ReturnCore::look);
    runner.tell(ReturnCore::look);
  }

  /**
   * Gives back what a node held under an id that the others forgot. After a failure it all begins anew: to join twice changes nothing.
   *
   * @param held by CRDT, none of them empty
   * @param directory for the file, if one is needed
   */
  public static Function<Runner<Consumer<ReturnCore>>, Core<Consumer<ReturnCore>>> of(
      NodeId heldAs, Map<CrdtKey, Crdt<?>> held, Path directory, NodeClock clock, Present present) {
    Path file = ExportFile.in(directory, heldAs, clock.millis());
    return runner -> new ReturnCore(heldAs, held, file, clock, present, runner);
  }

  @Override
  public void handle(Consumer<ReturnCore> message) {
    message.accept(this);
  }

  /** The node leaves: what is left to do is to be done at once. */
  public void leave() {
    runner.cancel(LOOK);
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
    var unused = present.ask(object).handle((unreached, failure) -> {
      runner.tell(core -> core.answered(object, failure == null ? unreached : 1));
      return null;
    });
    runner.tellAfter(object, ANSWER_TIMEOUT, core -> core.answered(object, 1));
  }

  private void answered(ObjectKey object, int unreached) {
    runner.cancel(object);
    returning.answered(object, unreached, present::hasFromOthers);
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
    exported = unexpired.size();
    try {
      if (exported > 0) {
        ExportFile.write(file, unexpired);
      }
    } catch (IOException e) {
      LOG.error(
          "{} CRDTs of previous identity {} cannot be exported to {}: {}. No peer has them, and a node without storage loses them"
              + " if it stops. Retrying every {} s; check MISO_EXPORT_DIR.",
          exported,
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
    runner.stop();
    LOG.warn(
        "recovered the data of previous identity {}: merged {} CRDTs that peers also have, exported {} that no peer has{}{}",
        heldAs,
        outcome.joined(),
        exported,
        exported == 0 ? "" : " to " + file,
        outcome.unreached() == 0
            ? ""
            : " (" + outcome.unreached() + " peers that may have some of them were unreachable)");
  }
}
