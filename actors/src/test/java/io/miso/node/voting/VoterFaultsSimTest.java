package io.miso.node.voting;

import static io.miso.node.voting.VoterSite.VOTERS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.RaftEntry;
import io.miso.grpc.replication.v1.RaftMembers;
import io.miso.grpc.replication.v1.StoredRaft;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.node.Effort;
import io.miso.node.RecordedLog;
import io.miso.node.SeededCases;
import io.miso.node.voting.raft.RaftMember;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All nodes compete for one register during random faults and changes of the voters. */
final class VoterFaultsSimTest {
  private static final int FAULTS = 30;
  private static final int CHANGES = 6;
  private static final int PARTITIONS_PER_CHANGE = 6;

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

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void membershipChangesUnderPartitions_keepEachDecision_andComplete(long seed) {
    try (RecordedLog log = new RecordedLog()) {
      assertThat(new Run(seed).decisionsWhileVotersChange()).hasSizeGreaterThan(CHANGES);
      assertThat(log.about("ERROR")).isEmpty();
    }
  }

  @Test
  void aPeerThatRestartsDuringTwoOverlappingFreezes_isReachedAgain() {
    VoterSite site = VoterSite.ofThree(1);
    for (long ms : List.of(4_000L, 1_000L)) {
      site.machines.get(0).freeze(ms);
      site.restart(site.machines.get(2));
      site.advance(100);
    }
    site.advance(5_000);
    site.awaitVoters(VOTERS);
  }

  @Test
  void aSeed_repeatsItsRun() {
    assertThat(new Run(1).decisions()).isEqualTo(new Run(1).decisions());
  }

  private record LostDisk(VoterMachine machine, StoredVoter disk) {}

  private static final class Run {
    private final VoterSite site;
    private final Map<Long, ByteString> decided = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final List<LostDisk> lostDisks = new ArrayList<>();
    private List<String> voters = VOTERS;
    private long latest;

    Run(long seed) {
      site = VoterSite.ofThree(seed);
      site.add("client", VOTERS);
    }

    Map<Long, ByteString> decisions() {
      for (int i = 0; i < FAULTS; i++) {
        disturb(anyMachine());
        compete();
      }
      return finish();
    }

    Map<Long, ByteString> decisionsWhileVotersChange() {
      site.add("d", VOTERS);
      site.add("e", VOTERS);
      for (int change = 0; change < CHANGES; change++) {
        recover();
        compete();
        changeVoters();
        for (int i = 0; i < PARTITIONS_PER_CHANGE; i++) {
          awaitMembershipStep();
          site.partitions.clear();
          site.split(someMachines(1 + site.random.nextInt(3)));
          compete();
          if (site.random.nextInt(3) == 0) {
            site.restart(anyMachine());
          }
          if (site.random.nextBoolean()) {
            site.partitions.clear();
          }
        }
      }
      return finish();
    }

    /** Replaces one disk, or configures three to six other voters. */
    private void changeVoters() {
      if (site.random.nextInt(3) == 0) {
        replaceDisk(anyMachine());
        return;
      }
      voters = someMachines(3 + site.random.nextInt(4)).stream()
          .map(machine -> machine.name)
          .sorted()
          .toList();
      site.machines.forEach(machine -> machine.configure(voters));
      site.machines.forEach(site::restart);
    }

    /** Returns as soon as a disk has another member list, so that the next fault meets an uncommitted change. */
    private void awaitMembershipStep() {
      List<RaftMembers> before = storedMembers();
      for (int ms = 0; ms < 3_000 && before.containsAll(storedMembers()); ms += 5) {
        site.advance(5);
      }
    }

    private List<RaftMembers> storedMembers() {
      return site.machines.stream()
          .map(machine -> RaftMember.membersOf(machine.disk))
          .toList();
    }

    private List<VoterMachine> someMachines(int count) {
      List<VoterMachine> all = new ArrayList<>(site.machines);
      Collections.shuffle(all, site.random);
      return all.subList(0, count);
    }

    private void replaceDisk(VoterMachine machine) {
      site.crash(machine);
      lostDisks.add(new LostDisk(machine, machine.disk));
      machine.wipe();
      site.restart(machine);
    }

    private void compete() {
      int requests = site.random.nextInt(site.random.nextBoolean() ? 5 : 120);
      for (int i = 0; i < requests; i++) {
        request(anyMachine());
        site.advance(site.random.nextInt(60));
      }
    }

    private Map<Long, ByteString> finish() {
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
        case 3 -> machine.freeze(site.random.nextInt(5_000));
        case 4 -> site.partitions.add(List.of(machine, anyMachine()));
        case 5 -> site.split(List.of(machine));
        case 6 -> {
          // The group survives only one lost disk at a time.
          recover();
          replaceDisk(machine);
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
      site.awaitVoters(voters);
    }

    /**
     * The deciding leader's member list is unknown, so that of any disk with the version counts.
     * So does a lost disk: it may have acknowledged a write whose result only a later request reports.
     */
    private boolean isOnAMajorityOfDisks(long version) {
      List<StoredVoter> holders = site.machines.stream()
          .flatMap(machine -> disksOf(machine)
              .filter(disk -> hasVersion(disk.getRaft(), version))
              .limit(1))
          .toList();
      return holders.stream()
          .anyMatch(disk -> 2 * holders.size() > RaftMember.membersOf(disk).getVotingCount());
    }

    private Stream<StoredVoter> disksOf(VoterMachine machine) {
      return Stream.concat(
          Stream.of(machine.disk),
          lostDisks.stream().filter(each -> each.machine().equals(machine)).map(LostDisk::disk));
    }

    private static boolean hasVersion(StoredRaft log, long version) {
      return Stream.concat(
              log.getSnapshot().getContent().getEntriesList().stream(),
              log.getEntriesList().stream().map(RaftEntry::getWrite))
          .anyMatch(write -> write.getVersion() >= version);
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
        if (entry.version() > latest && !isOnAMajorityOfDisks(entry.version())) {
          violations.add(entry + " was decided without a majority");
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
