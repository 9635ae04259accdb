package io.miso.node.voting;

import com.typesafe.config.ConfigFactory;
import io.miso.grpc.node.v1.VotersStatus;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.ForwardingDurability;
import io.miso.node.identity.NodeId;
import io.miso.node.runtime.SimulatedRunner;
import io.miso.node.settings.NodeSettings;
import io.miso.node.simulation.core.VirtualTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A simulated machine that runs only {@link Voting}. */
final class VoterMachine {
  final String name;
  StoredVoter disk = StoredVoter.getDefaultInstance();
  NodeId id;
  boolean isDiskFull;
  long maxWriteMs = 20;
  String failoverTimeout = "3 s";

  private final VirtualTime time;
  private final Random random;
  private NodeSettings settings;
  private @Nullable Voting voting;
  private int crashes;
  private long frozenUntilMs;

  VoterMachine(String name, List<String> voters, VirtualTime time, Random random) {
    this.name = name;
    this.time = time;
    this.random = random;
    this.id = new NodeId(random.nextLong(), random.nextLong());
    this.settings = settings(name, voters);
  }

  private NodeSettings settings(String name, List<String> voters) {
    return NodeSettings.from(ConfigFactory.parseMap(Map.of(
            "miso.node-name",
            name,
            "miso.storage.mode",
            "async",
            "miso.storage.directory",
            "unused",
            "miso.failover.timeout",
            failoverTimeout,
            "miso.failover.voters",
            voters))
        .withFallback(ConfigFactory.defaultReference()));
  }

  void configure(List<String> voters) {
    settings = settings(name, voters);
  }

  void start() {
    SimulatedRunner<Runnable> parent = SimulatedRunner.start(this::after, own -> Runnable::run);
    voting =
        new Voting(new VoterScope(id, settings, time::nowMs, new SlowDisk(), () -> true), parent);
  }

  void crash() {
    crashes++;
    voting = null;
    frozenUntilMs = 0;
  }

  /** Never shortens a freeze: later events would overtake those that wait for its end. */
  void freeze(long ms) {
    frozenUntilMs = Math.max(frozenUntilMs, time.nowMs() + ms);
  }

  void wipe() {
    disk = StoredVoter.getDefaultInstance();
    id = new NodeId(random.nextLong(), random.nextLong());
  }

  boolean isUp() {
    return voting != null;
  }

  Voting voting() {
    return Objects.requireNonNull(voting);
  }

  VotersStatus status() {
    return voting().status().orElseThrow();
  }

  /** Runs an action later, unless the machine crashes first. */
  void after(long delayMs, Runnable action) {
    int before = crashes;
    time.after(delayMs, () -> {
      if (crashes != before || !isUp()) {
        return;
      }
      if (frozenUntilMs > time.nowMs()) {
        after(frozenUntilMs - time.nowMs(), action);
      } else {
        action.run();
      }
    });
  }

  private final class SlowDisk extends ForwardingDurability {
    private StoredVoter next = disk;

    SlowDisk() {
      super(Durability.NONE);
    }

    @Override
    public StoredVoter voter() {
      return disk;
    }

    @Override
    public void storeVoter(StoredVoter state) {
      next = state;
    }

    @Override
    public void whenSafe(Consumer<Boolean> action) {
      after(maxWriteMs - random.nextLong(maxWriteMs / 2), () -> {
        if (!isDiskFull) {
          disk = next;
        }
        action.accept(!isDiskFull);
      });
    }

    @Override
    public void whenSaved(Runnable action) {
      whenSafe(isSaved -> {
        if (isSaved) {
          action.run();
        } else {
          whenSaved(action);
        }
      });
    }
  }
}
