package io.miso.node.voting;

import static io.miso.node.voting.VoterSite.VOTERS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.node.Effort;
import io.miso.node.RecordedLog;
import io.miso.node.SeededCases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All nodes compete for one register during random faults. */
final class VoterFaultsSimTest {
  private static final int FAULTS = 30;

  static LongStream seeds() {
    return SeededCases.seeds(Effort.of("miso.cases", 3, 200));
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void theRegisterIsLinearizable_andTheVotersRecover(long seed) {
    try (RecordedLog log = new RecordedLog()) {
      assertThat(new Run(seed).decisions()).hasSizeGreaterThan(FAULTS);
      assertThat(log.about("ERROR")).isEmpty();
    }
  }

  @Test
  void aSeed_repeatsItsRun() {
    assertThat(new Run(1).decisions()).isEqualTo(new Run(1).decisions());
  }

  private static final class Run {
    private final VoterSite site;
    private final Map<Long, ByteString> decided = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private long latest;

    Run(long seed) {
      site = VoterSite.ofThree(seed);
      site.add("client", VOTERS);
    }

    Map<Long, ByteString> decisions() {
      for (int i = 0; i < FAULTS; i++) {
        disturb(anyMachine());
        for (int requests = site.random.nextInt(site.random.nextBoolean() ? 5 : 120);
            requests > 0;
            requests--) {
          request(anyMachine());
          site.advance(site.random.nextInt(60));
        }
      }
      recover();
      assertThat(violations).isEmpty();
      assertThat(site.increment(anyMachine(), 5_000)).isGreaterThan(latest);
      return decided;
    }

    private VoterMachine anyMachine() {
      return site.machines.get(site.random.nextInt(site.machines.size()));
    }

    private void disturb(VoterMachine machine) {
      switch (site.random.nextInt(9)) {
        case 0 -> site.crash(machine);
        case 1 -> site.restart(machine);
        case 2 -> machine.isDiskFull = true;
        case 3 -> machine.frozenUntilMs = site.time.nowMs() + site.random.nextInt(5_000);
        case 4 -> site.partitions.add(List.of(machine, anyMachine()));
        case 5 ->
          site.others(machine)
              .forEach(other -> site.partitions.addAll(
                  List.of(List.of(machine, other), List.of(other, machine))));
        case 6 -> {
          // The group survives only one lost disk at a time.
          recover();
          site.crash(machine);
          machine.wipe();
          site.restart(machine);
        }
        default -> repair();
      }
    }

    private void repair() {
      site.partitions.clear();
      for (VoterMachine machine : site.machines) {
        machine.isDiskFull = false;
        if (!machine.isUp()) {
          site.restart(machine);
        }
      }
    }

    private void recover() {
      repair();
      site.advance(5_000);
      site.awaitVoters(VOTERS);
    }

    private void request(VoterMachine machine) {
      long before = latest;
      Consumer<Arbiter.Entry> check = entry -> {
        if (entry.version() < before
            || !decided
                .computeIfAbsent(entry.version(), same -> entry.value())
                .equals(entry.value())) {
          violations.add(entry + " after version " + before);
        }
        latest = Math.max(latest, entry.version());
      };
      machine.after(0, () -> {
        machine.voting().read("jobs", check);
        machine
            .voting()
            .compareAndSet(
                "jobs", before, ByteString.copyFromUtf8(machine.name + site.time.nowMs()), check);
      });
    }
  }
}
