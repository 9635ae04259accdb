package io.miso.node.voting;

import static io.miso.node.voting.VoterSite.VOTERS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.grpc.replication.v1.VoterId;
import io.miso.node.Effort;
import io.miso.node.RecordedLog;
import io.miso.node.SeededCases;
import io.miso.node.voting.raft.RaftMember;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The voters' reaction to each kind of failure. All times are simulated. */
final class VotingSimTest {
  private static final long PROMPTLY_MS = 500;
  private static final long EVENTUALLY_MS = 20_000;

  static LongStream seeds() {
    return SeededCases.seeds(Effort.of("miso.cases", 2, 30));
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void aKilledLeader_isReplacedWithoutATimeout(long seed) {
    VoterSite site = VoterSite.ofThree(seed);
    for (int kills = 1; kills <= 3; kills++) {
      VoterMachine leader = site.leader();
      site.crash(leader);
      assertThat(site.increment(site.running().get(0), PROMPTLY_MS)).isEqualTo(kills);
      site.restart(leader);
      site.awaitVoters(VOTERS);
    }
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void aLeaderThatIsKilledDuringAWrite_isReplaced(long seed) {
    VoterSite site = VoterSite.ofThree(seed);
    VoterMachine leader = site.leader();
    site.partitions.add(List.of(leader, site.others(leader).get(site.random.nextInt(2))));
    assertThat(site.increment(leader, PROMPTLY_MS)).isEqualTo(1);
    site.crash(leader);
    assertThat(site.increment(site.running().get(0), 1_500)).isEqualTo(2);
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void aFrozenLeader_isReplaced_andServesNoStaleRead(long seed) {
    VoterSite site = VoterSite.ofThree(seed);
    for (VoterMachine machine : site.machines) {
      machine.failoverTimeout = "2 s";
      machine.configure(VOTERS);
      site.restart(machine);
      site.awaitVoters(VOTERS);
    }
    VoterMachine leader = site.leader();
    leader.freeze(3_000);
    assertThat(site.increment(site.others(leader).get(0), 1_700)).isEqualTo(1);
    assertThat(site.increment(leader, EVENTUALLY_MS)).isEqualTo(2);
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void aVoterWithAFullDisk_countsTowardNoMajority(long seed) {
    VoterSite site = VoterSite.ofThree(seed);
    VoterMachine first = site.leader();
    first.isDiskFull = true;
    assertThat(site.increment(first, 1_500)).isEqualTo(1);
    site.advance(1_000);
    VoterMachine second = site.leader();
    site.others(second).forEach(follower -> follower.isDiskFull = true);
    assertThat(site.increment(second, EVENTUALLY_MS)).isZero();
    first.isDiskFull = false;
    assertThat(site.increment(second, EVENTUALLY_MS)).isGreaterThan(1);
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void slowDisks_stillElectALeader(long seed) {
    VoterSite site = VoterSite.ofThree(seed);
    site.machines.forEach(machine -> machine.maxWriteMs = 600);
    site.crash(site.leader());
    assertThat(site.increment(site.running().get(0), 60_000)).isEqualTo(1);
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void aRolledBackVoter_doesNotVoteUnderItsOldId(long seed) {
    VoterSite site = VoterSite.ofThree(seed);
    VoterMachine leader = site.leader();
    VoterMachine follower = site.others(leader).get(0);
    StoredVoter backup = follower.disk;
    assertThat(site.increment(leader, PROMPTLY_MS)).isEqualTo(1);
    site.advance(1_000);
    site.crash(follower);
    site.crash(leader);
    follower.disk = backup;
    site.restart(follower);
    assertThat(site.increment(follower, EVENTUALLY_MS)).isZero();

    site.restart(leader);
    site.awaitVoters(VOTERS);
    assertThat(follower.disk.getSelf()).isNotEqualTo(backup.getSelf());
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void deadVoters_areReplacedWhileDecisionsContinue(long seed) {
    VoterSite site = VoterSite.ofThree(seed);
    VoterMachine client = site.add("client", VOTERS);
    long version = 0;
    for (VoterMachine dead : site.others(client)) {
      site.crash(dead);
      site.add(dead.name, VOTERS);
      for (int i = 0; i < 30; i++) {
        assertThat(site.increment(client, 1_500)).isEqualTo(++version);
      }
      site.awaitVoters(VOTERS);
    }
    assertThat(site.running())
        .allMatch(
            machine -> machine.disk.getRaft().getEntriesCount() <= 32, "has compacted its log");
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void aRollingRestart_changesTheVoters(long seed) {
    VoterSite site = VoterSite.ofThree(seed);
    site.add("d", VOTERS);
    site.add("e", VOTERS);
    long version = 0;
    for (List<String> next :
        List.of(List.of("b", "c", "d"), List.of("a", "b", "c", "d", "e"), List.of("a", "d", "e"))) {
      for (VoterMachine machine : site.running()) {
        machine.configure(next);
        site.restart(machine);
        assertThat(site.increment(machine, 1_500)).isEqualTo(++version);
      }
      site.awaitVoters(next);
    }
  }

  @ParameterizedTest(name = "replay with -Dmiso.seed={0}")
  @MethodSource("seeds")
  void aRestingLeader_survivesPauses_andIsReplacedWithinTheFailoverTimeout(long seed) {
    VoterSite site = VoterSite.ofThree(seed);
    VoterMachine leader = site.leader();
    long term = leader.status().getTerm();
    for (int pause = 0; pause < 20; pause++) {
      leader.freeze(900);
      site.advance(3_000 + site.random.nextInt(1_000));
    }
    assertThat(leader.status().getTerm()).isEqualTo(term);

    leader.freeze(EVENTUALLY_MS);
    site.advance(2_250);

    assertThat(site.increment(site.others(leader).get(0), 200)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void halfOfFourVoters_neitherWritesNorReads(boolean hasGrownFromThree) {
    List<String> four = List.of("a", "b", "c", "d");
    VoterSite site = new VoterSite(1);
    List<String> founders = hasGrownFromThree ? VOTERS : four;
    four.forEach(name -> site.add(name, founders));
    site.awaitVoters(founders);
    site.machines.forEach(machine -> machine.configure(four));
    site.machines.forEach(site::restart);
    site.awaitVoters(four);
    VoterMachine leader = site.leader();
    site.crash(site.others(leader).get(0));
    assertThat(site.increment(leader, PROMPTLY_MS)).isEqualTo(1);
    site.advance(PROMPTLY_MS);
    List<Arbiter.Entry> results = new ArrayList<>();

    site.split(List.of(leader, site.others(leader).get(0)));
    leader.voting().read("jobs", results::add);
    leader.voting().compareAndSet("jobs", 1, ByteString.EMPTY, results::add);
    site.advance(EVENTUALLY_MS);

    assertThat(results).isEmpty();
    assertThat(RaftMember.membersOf(leader.disk).getAllList())
        .extracting(VoterId::getName)
        .containsExactlyInAnyOrderElementsOf(four);
  }

  @Test
  void restingVoters_exchangeOneHeartbeatAndOneAnnouncementPerSecond() {
    VoterSite site = VoterSite.ofThree(1);
    site.advance(5_000);
    site.sentFrames = 0;

    site.advance(20_000);

    assertThat(site.sentFrames).isLessThanOrEqualTo(20 * (4 + 6));
  }

  @Test
  void theGroupFormsOnlyWithAllVoters() {
    VoterSite site = new VoterSite(1);
    VoterMachine first = site.add("a", VOTERS);
    site.add("b", VOTERS);
    site.add("c", List.of("a", "c", "d"));
    assertThat(site.increment(first, EVENTUALLY_MS)).isZero();
    assertThat(first.status().getFault()).endsWith("waiting for c");
    assertThat(first.status().getDifferingNodesList()).containsExactly("c");
  }

  @Test
  void aLateVoter_causesOneWarningOnEachNode() {
    try (RecordedLog log = new RecordedLog()) {
      VoterSite site = new VoterSite(1);
      site.add("a", VOTERS);
      site.add("b", VOTERS);
      site.advance(EVENTUALLY_MS);
      site.add("c", VOTERS).maxWriteMs = 600;
      site.awaitVoters(VOTERS);
      assertThat(log.about("WARN")).hasSize(2).allMatch(line -> line.contains("waiting for c"));
    }
  }

  @Test
  void aLearnerThatReconnects_keepsItsId() {
    VoterSite site = VoterSite.ofThree(1);
    VoterMachine dead = site.others(site.leader()).get(0);
    site.crash(dead);
    VoterMachine learner = site.add(dead.name, VOTERS);
    for (int ms = 0; ms < EVENTUALLY_MS && learner.disk.getRaft().getEntriesCount() == 0; ms++) {
      site.advance(1);
    }
    VoterId id = learner.disk.getSelf();
    site.crash(learner);
    site.advance(1_000);
    site.restart(learner);
    site.awaitVoters(VOTERS);
    assertThat(learner.disk.getSelf()).isEqualTo(id);
  }

  @Test
  void aLostMajority_needsAReset() {
    VoterSite site = VoterSite.ofThree(1);
    VoterMachine survivor = site.machines.get(2);
    assertThat(reset(survivor)).contains("they have a majority");
    site.others(survivor).forEach(site::crash);
    site.add("a", VOTERS);
    site.advance(EVENTUALLY_MS);
    assertThat(reset(survivor)).contains("Start b ");
    site.add("b", VOTERS);
    assertThat(site.increment(survivor, EVENTUALLY_MS)).isZero();

    assertThat(reset(survivor)).isEqualTo("begun");
    site.awaitVoters(VOTERS);
    assertThat(site.increment(survivor, PROMPTLY_MS)).isEqualTo(1);
  }

  @Test
  void anElection_isNoReasonForAReset() {
    VoterSite site = VoterSite.ofThree(1);
    site.machines.forEach(machine -> machine.maxWriteMs = 2_000);
    site.machines.forEach(site::restart);
    site.advance(500);
    assertThat(reset(site.machines.get(0))).contains("they have a majority");
  }

  private static String reset(VoterMachine at) {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    at.voting().reset(begun);
    return begun.thenApply(done -> "begun").exceptionally(Throwable::toString).getNow("pending");
  }
}
