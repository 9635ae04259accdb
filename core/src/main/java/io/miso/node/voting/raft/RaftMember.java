package io.miso.node.voting.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.model.message.RaftMessage;
import io.microraft.report.RaftGroupMembers;
import io.microraft.report.RaftLogStats;
import io.microraft.report.RaftNodeReport;
import io.microraft.transport.Transport;
import io.miso.grpc.replication.v1.ArbiterEntry;
import io.miso.grpc.replication.v1.RaftEntry;
import io.miso.grpc.replication.v1.RaftEnvelope;
import io.miso.grpc.replication.v1.RaftEnvelope.Kind;
import io.miso.grpc.replication.v1.RaftMembers;
import io.miso.grpc.replication.v1.StoredRaft;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.grpc.replication.v1.VoterId;
import io.miso.node.identity.NodeClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One run of a MicroRaft node. Only one actor calls it.
 *
 * <p>Invariant for the owner: a message or a result leaves the node only once the {@link #state} after the call that produced it is on disk. The owner may replace
 * a member by a new one with that state at any time, which Raft sees as a crash.
 */
public final class RaftMember {
  /** The silence after which followers replace a leader, and a leader without a majority resigns. */
  public static final long LEADER_TIMEOUT_MS = 1_500;

  /** Small, because each change rewrites the whole log. */
  private static final int SNAPSHOT_INTERVAL = 32;

  private static final int MAX_WAITING_WRITES = 256;

  /** Nobody listens to the periodic reports. The timer keeps a stopped member in memory until it fires. */
  private static final int REPORT_INTERVAL_SECS = 60 * RaftTasks.SPEED;

  /**
   * The member's surroundings.
   *
   * @param restMs how long a leader's timers may be postponed, which extends {@link #LEADER_TIMEOUT_MS}
   */
  public record Host(
      NodeClock clock,
      RandomGenerator random,
      long restMs,
      BiConsumer<Duration, Runnable> timers,
      Consumer<RaftEnvelope> outbox) {}

  private record Slot(String key, long version) {}

  private final VoterId self;
  private final Host host;
  private final RecordStore store;
  private final RaftTasks tasks;
  private final Registers registers = new Registers();
  private final RaftNode node;
  private final Map<Slot, CompletableFuture<Ordered<ArbiterEntry>>> writes = new HashMap<>();
  private int waitingWrites;
  private boolean isRemoved;
  private long leaderHeardMs;
  private @Nullable RaftEndpoint notedLeader;
  private long notedMembersIndex = -1;

  /** Starts a member. If it votes, it asks the others at once whether they need a leader. */
  public RaftMember(StoredVoter stored, long electionTimeoutMs, Host host) {
    this.self = stored.getSelf();
    this.host = host;
    this.store = new RecordStore(stored.getGroup(), stored.getRaft());
    this.tasks = new RaftTasks(host.timers());
    this.leaderHeardMs = host.clock().steadyMillis();
    this.node = RaftNode.newBuilder()
        .setGroupId(stored.getGroup().getId())
        .setRestoredState(store.restore(self))
        .setConfig(config(electionTimeoutMs, host.restMs()))
        .setStore(store)
        .setExecutor(tasks)
        .setStateMachine(registers)
        .setTransport(new Sender(host.outbox()))
        .setModelFactory(EntryCodec.MODELS)
        .setClock(RaftTasks.clock(host.clock()))
        .setRandom(new Random(host.random().nextLong()))
        .build();
    attempt(node.start());
  }

  private static RaftConfig config(long electionTimeoutMs, long restMs) {
    return RaftConfig.newBuilder()
        .setLeaderHeartbeatPeriodSecs(1)
        .setLeaderHeartbeatTimeoutSecs((LEADER_TIMEOUT_MS + restMs) * RaftTasks.SPEED / 1_000)
        .setLeaderElectionTimeoutMillis(electionTimeoutMs * RaftTasks.SPEED)
        .setRaftNodeReportPublishPeriodSecs(REPORT_INTERVAL_SECS)
        .setCommitCountToTakeSnapshot(SNAPSHOT_INTERVAL)
        .setAppendEntriesRequestBatchSize(SNAPSHOT_INTERVAL)
        .setTransferSnapshotsFromFollowersEnabled(false)
        .build();
  }

  /** Returns the latest member list in a stored state. It may be uncommitted. */
  public static RaftMembers membersOf(StoredVoter stored) {
    return new RecordStore(stored.getGroup(), stored.getRaft()).members();
  }

  public StoredRaft state() {
    return store.state();
  }

  public void stop() {
    tasks.stop();
  }

  /** Returns true if the library's memory no longer agrees with {@link #state}. */
  public boolean needsRestart() {
    return state().getTerm() != node.getTerm().getTerm();
  }

  /** Returns true if this member knows of its own removal, or could not start from its state. */
  public boolean hasEnded() {
    return isRemoved || node.getStatus() == RaftNodeStatus.TERMINATED;
  }

  public Optional<VoterId> leader() {
    return Optional.ofNullable(node.getTerm().getLeaderEndpoint()).map(Endpoint::encode);
  }

  public boolean leads() {
    return node.getLocalEndpoint().equals(node.getTerm().getLeaderEndpoint());
  }

  /** Returns true at the first call, and if the leader or the committed members have changed since the previous one. */
  public boolean takeChange() {
    RaftEndpoint leader = node.getTerm().getLeaderEndpoint();
    long membersIndex = node.getCommittedMembers().getLogIndex();
    boolean hasChanged = membersIndex != notedMembersIndex || !Objects.equals(leader, notedLeader);
    notedLeader = leader;
    notedMembersIndex = membersIndex;
    return hasChanged;
  }

  public long leaderHeardMs() {
    return leaderHeardMs;
  }

  /** Returns the time since the last message of a leader, or since the start. */
  public long silentMs() {
    return host.clock().steadyMillis() - leaderHeardMs;
  }

  public RaftMembers committedMembers() {
    RaftGroupMembers members = node.getCommittedMembers();
    return EntryCodec.members(
        members.getLogIndex(), members.getMembers(), members.getVotingMembers());
  }

  /** Returns true if this leader knows that a member has the committed member list. */
  public boolean hasCaughtUp(VoterId member) {
    return log().getFollowerMatchIndices().getOrDefault(Endpoint.of(member), 0L)
        >= node.getCommittedMembers().getLogIndex();
  }

  private RaftLogStats log() {
    CompletableFuture<Ordered<RaftNodeReport>> report = node.getReport();
    tasks.runDue();
    return report.join().getResult().getLog();
  }

  /** Handles a message, and applies the rules of Raft that MicroRaft 0.9 omits. */
  public void receive(RaftEnvelope message) {
    int term = state().getTerm();
    switch (message.getKind()) {
      case PRE_VOTE_RESPONSE -> {
        // Otherwise a voter with the later term and one with the longer log reject each other
        // forever.
        if (message.getTerm() > term + 1) {
          store.raiseTerm(message.getTerm());
        } else {
          handle(message);
        }
      }
      case APPEND_REQUEST, SNAPSHOT_REQUEST -> {
        if (commitsOwnRemoval(message)) {
          // A learner that was added again gets later entries too, which the library does not
          // expect.
          isRemoved = true;
        } else if (message.getKind() == Kind.APPEND_REQUEST || message.getIsFromLeader()) {
          if (message.getTerm() >= term) {
            leaderHeardMs = host.clock().steadyMillis();
          }
          handle(message);
        }
      }
      default -> handle(message);
    }
  }

  private boolean commitsOwnRemoval(RaftEnvelope request) {
    return request.getEntriesList().stream()
        .filter(entry -> entry.getIndex() <= request.getCommitIndex())
        .map(RaftEntry::getChange)
        .anyMatch(change ->
            change.getSubject().equals(self) && !change.getResult().getAllList().contains(self));
  }

  private void handle(RaftEnvelope envelope) {
    RaftMessage message = MessageCodec.decode(envelope);
    if (message != null) {
      node.handle(message);
      tasks.runDue();
      assert node.getEffectiveMembers().getVotingMembers().size() % 2 == 1
          : "the library would commit on half of the voters";
    }
  }

  /** Reads linearizably. There is no result unless this member leads. */
  public void read(String key, Consumer<ArbiterEntry> current) {
    attempt(
        node.<ArbiterEntry>query(key, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty())
            .thenAccept(read -> current.accept(read.getResult())));
  }

  /** Compares and sets. A repeated or outdated write adds nothing to the log. There is no result unless this member leads. */
  public void write(ArbiterEntry entry, Consumer<ArbiterEntry> current) {
    if (registers.get(entry.getKey()).getVersion() >= entry.getVersion()) {
      read(entry.getKey(), current);
    } else if (waitingWrites < MAX_WAITING_WRITES) {
      Slot slot = new Slot(entry.getKey(), entry.getVersion());
      waitingWrites++;
      attempt(writes
          .computeIfAbsent(slot, same -> node.replicate(entry))
          .whenComplete((result, failure) -> {
            waitingWrites--;
            writes.remove(slot);
          })
          .thenAccept(written -> current.accept(written.getResult())));
    }
  }

  public void addLearner(VoterId member) {
    change(member, MembershipChangeMode.ADD_LEARNER);
  }

  public void promote(VoterId learner) {
    change(learner, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
  }

  public void remove(VoterId member) {
    change(member, MembershipChangeMode.REMOVE_MEMBER);
  }

  public void transferLeadership(VoterId successor) {
    attempt(node.transferLeadership(Endpoint.of(successor)));
  }

  private void change(VoterId member, MembershipChangeMode mode) {
    attempt(node.changeMembership(
        Endpoint.of(member), mode, node.getCommittedMembers().getLogIndex()));
  }

  /** Runs an operation that fails routinely, for example during an election. Callers repeat it, and the library logs unexpected failures. */
  private void attempt(CompletableFuture<?> unusedOutcome) {
    tasks.runDue();
  }

  private record Sender(Consumer<RaftEnvelope> outbox) implements Transport {
    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
      if (!target.equals(Abstainer.ENDPOINT)) {
        outbox.accept(MessageCodec.encode(target, message));
      }
    }

    /** Only snapshot transfers between followers depend on this, and they are off. */
    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
      return true;
    }
  }
}
