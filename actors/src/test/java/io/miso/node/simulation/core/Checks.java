package io.miso.node.simulation.core;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.EWFlag;
import io.miso.crdt.GSet;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.replica.Published;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.CrdtUpdate;
import io.miso.node.replication.exchange.Frames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What has to hold after every step. */
final class Checks {
  /** A change that a node made itself. */
  record Change(Crdt<?> before, Crdt<?> after, @Nullable ReplicaId replica) {}

  private record Writer(Identity identity, CrdtKey key) {}

  /** Sizes of batches are estimates: encoded, text may take three times as much. */
  private static final int LARGEST_PER_WEIGHT = 3;

  /** A node asked another one for a CRDT. */
  private record Question(Identity asker, Identity asked, CrdtAddress address) {}

  private final World world;
  private final Set<Question> asked = new HashSet<>();
  private final Map<NodeLife, Set<String>> everWanted = new HashMap<>();
  private final Map<ReplicaId, Writer> writers = new HashMap<>();

  /** By the state that each led to, until it is acknowledged. */
  private final IdentityHashMap<Crdt<?>, Change> changes = new IdentityHashMap<>();

  /** The engine stores a counter with one adder as fields, so the state in a result is only equal to the published one. */
  private final Map<Crdt<?>, Change> flatChanges = new HashMap<>();

  Checks(World world) {
    this.world = world;
  }

  /** The change that an update made, which led to this very state; null where it made none: then the state is that of an earlier one, which may be told later. */
  @Nullable
  Change changeTo(Crdt<?> state, Update update) {
    Change change = changesLike(state).get(state);
    if (change == null || isIdle(update, change.before())) {
      return null;
    }
    return changesLike(state).remove(state);
  }

  private Map<Crdt<?>, Change> changesLike(Crdt<?> state) {
    return state instanceof PNCounter counter && counter.onlyAdder() != null
        ? flatChanges
        : changes;
  }

  /** For runs whose history would not fit in memory: what comes later is not checked against what was before. */
  void forgetHistory() {
    asked.clear();
    writers.clear();
    changes.clear();
    flatChanges.clear();
  }

  /** A node on an old copy of its disk may give an id to one CRDT that it gave to another since (docs/adr/0001). */
  void countsBirthsAgain(Identity identity) {
    writers.values().removeIf(writer -> writer.identity() == identity);
  }

  private static boolean isIdle(Update update, Crdt<?> before) {
    if (update instanceof Update.SetRemove remove) {
      return !((ORSet) before).contains(remove.element());
    }
    if (update instanceof Update.SetAdd add) {
      return before instanceof GSet set && set.contains(add.element());
    }
    if (update instanceof Update.FlagAssign flag) {
      return !flag.value() && !((EWFlag) before).value();
    }
    // Moving rights leaves the value alone, so the ledger needs no entry for it.
    return update instanceof Update.OfRights
        || (update instanceof Update.Delete && !before.isLive());
  }

  EngineScope.Observer of(NodeLife life) {
    return new EngineScope.Observer() {
      @Override
      public void published(CrdtKey key, Published before, Published after) {
        if (!life.table().ordered().isFrozen(key.object().function())
            && before.state() != after.state()
            && !(before.expires() && before.state().equals(after.state()))) {
          inflates(life, key, before, after);
          hasRoom(life, key, before, after);
          if (after.state() instanceof BoundedCounter counter) {
            rightsAddUp(life, key, counter);
          }
          if (after.joinedVersion() == before.joinedVersion()) {
            wrote(life, key, before, after);
          }
        }
      }

      @Override
      public void failed(RuntimeException bug) {
        throw new AssertionError(life + " has a bug", bug);
      }

      @Override
      public void waits(int operations) {
        int limit = world.settings().limits().stashedOperations();
        Violation.unless(operations <= limit, "{} stashes {} operations", life, operations);
      }

      @Override
      public void dropped(CrdtKey key, Published last) {
        world.trace().note(() -> life + " drops " + key.name());
        world.report().dropped++;
        life.dropped(key, last.state());
        if (last.isLive()) {
          // The other nodes may have purged content that has expired by their clocks.
          long latestMs =
              world.places().stream().mapToLong(Place::furthestMs).reduce(life.timeMs(), Math::max);
          Violation.unless(
              !last.asOf(latestMs).isLive()
                  || contains(world.heldJustNow(key, confirmedWithinMs()), last.state()),
              "{} drops {}, and no other node has all of it",
              life,
              key);
          world.ledger().copyLost();
        }
      }
    };
  }

  /** A node that ended since it said that it has a copy cannot be told from one that lives. */
  private long confirmedWithinMs() {
    return 2 * world.settings().peers().heartbeatInterval().toMillis();
  }

  private void inflates(NodeLife life, CrdtKey key, Published before, Published after) {
    world
        .trace()
        .note(() -> life + " has " + key.name() + " at version " + after.version()
            + (after.joinedVersion() == after.version() ? ", joined" : ", written"));
    Violation.unless(
        contains(after.state(), before.state()) || before.expires(),
        "{}: the state of {} does not only inflate",
        life,
        key);
    Violation.unless(
        after.version() > before.version(), "{}: the version of {} stands still", life, key);
  }

  /** A node whose heap is full takes no CRDT of others that it did not ask for. */
  private void hasRoom(NodeLife life, CrdtKey key, Published before, Published after) {
    Violation.unless(
        !life.place().heap().isFull()
            || before.version() > 0
            || !after.state().isLive()
            || askedFor(life.identity(), key),
        "{} is full, and takes {}",
        life,
        key);
  }

  private boolean askedFor(Identity asker, CrdtKey key) {
    return asked.stream()
        .anyMatch(question -> question.asker().equals(asker)
            && question.address().getFunction().equals(key.object().function())
            && question.address().getObjectId().equals(key.object().objectId())
            && question.address().getName().equals(key.name()));
  }

  /** What each copy may sell is never below nothing, and all of it together is what is there. */
  private static void rightsAddUp(NodeLife life, CrdtKey key, BoundedCounter counter) {
    long sum = 0;
    for (ReplicaId replica : counter.replicas()) {
      long rights = counter.rights(replica);
      Violation.unless(rights >= 0, "{} sold more of {} than {} had", life, key, replica);
      sum += rights;
    }
    Violation.unless(
        sum == counter.value(), "{}: rights to {} of {} {}", life, sum, counter.value(), key);
  }

  private void wrote(NodeLife life, CrdtKey key, Published before, Published after) {
    ReplicaId replica = after.replica();
    // A repeated deletion publishes the same state again, maybe before the first has its response.
    changesLike(after.state())
        .merge(
            after.state(),
            new Change(before.state(), after.state(), replica),
            (first, next) -> next.before().equals(next.after()) ? first : next);
    if (replica != null) {
      life.whenSaved(() -> wroteUnder(life, key, replica));
    }
  }

  /** A name counts once something is on disk under it: before that nobody knows it, and a crash frees it. */
  private void wroteUnder(NodeLife life, CrdtKey key, ReplicaId replica) {
    Writer writer = new Writer(life.identity(), key);
    Writer first = writers.putIfAbsent(replica, writer);
    Violation.unless(
        first == null || (first.identity() == writer.identity() && first.key().equals(key)),
        "{} writes {} under a replica id that another copy wrote under: {}",
        life,
        key,
        replica);
  }

  private static boolean contains(Crdt<?> state, Crdt<?> part) {
    return Crdt.join(state, part).equals(state);
  }

  /** Checks the bounds of a node's queues, and that no second primary serves. */
  void after(NodeLife life) {
    PrimaryWorkload.checkSinglePrimary(world, life);
    life.peers().beyond(world.settings()).ifPresent(what -> {
      throw Violation.of("{} keeps more than it may for {}", life, what);
    });
  }

  /** What a node says that it wants. */
  void wants(NodeLife life, Set<String> functions) {
    everWanted.computeIfAbsent(life, l -> new HashSet<>()).addAll(functions);
  }

  /** A node is sent state of what it wanted at some time or has on its disk, and of nothing else. */
  void joins(NodeLife life, PeerFrame frame) {
    List<CrdtUpdate> updates = new ArrayList<>(Batches.updates(frame.getBatch()));
    updates.addAll(Batches.updates(frame.getRestoreAnswer().getStatesList()));
    updates.addAll(Batches.updates(frame.getFetchAnswer().getStatesList()));
    updates.addAll(Batches.updates(frame.getRightsAnswer().getStatesList()));
    for (CrdtUpdate update : updates) {
      String function = update.address().getFunction();
      Violation.unless(
          everWanted.getOrDefault(life, Set.of()).contains(function)
              || life.table().has(function),
          "{} is sent {}, which it never ran",
          life,
          function);
    }
  }

  /** A change goes to all that say they run or keep the function, and to no others. */
  void targeted(NodeLife life, String function, List<NodeId> targets) {
    Targets.check(life.identity().id(), life.view().rows(), function, targets);
  }

  private static boolean isLive(CrdtUpdate update) {
    try {
      // What is over is told as what deletions left is.
      Crdt<?> state = StateCodec.decode(update.state());
      return state.isLive() && !state.expires();
    } catch (MalformedStateException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * State of a function goes to nodes that want it, as far as the sender knows, or that asked, and what deletions left to all who hold it; in frames that the receiver takes, of a
   * size that the settings name.
   */
  void sent(NodeLife from, NodeLife to, PeerFrame frame, int bytes) {
    Violation.unless(bytes <= NodeLife.MAX_FRAME_BYTES, "{} sends {} bytes at once", from, bytes);
    for (CrdtAddress address : Frames.spelledOut(frame.getFetchRequest().getAddressesList())) {
      asked.add(new Question(from.identity(), to.identity(), address));
    }
    if (frame.hasRightsRequest() && !from.place().heap().isFull()) {
      asked.add(
          new Question(from.identity(), to.identity(), frame.getRightsRequest().getAddress()));
    }
    if (frame.hasRightsRequest() || frame.hasRightsInvitation()) {
      world.report().rightsFrames++;
    }
    if (!frame.hasBatch()) {
      return;
    }
    List<CrdtUpdate> updates = Batches.updates(frame.getBatch());
    long most = LARGEST_PER_WEIGHT * world.settings().replication().batchBytes();
    Violation.unless(
        updates.size() == 1 || bytes <= most, "{} packs {} bytes into a batch", from, bytes);
    NodeId receiver = to.identity().id();
    if (from.view().isGone(receiver)) {
      return;
    }
    for (CrdtUpdate update : updates) {
      String function = update.address().getFunction();
      Violation.unless(
          from.knowsToWant(receiver, function)
              || (from.knowsToHold(receiver, function) && !isLive(update))
              || asked.contains(new Question(to.identity(), from.identity(), update.address())),
          "{} sends state of {} to {}, which does not want it",
          from,
          function,
          to);
    }
  }
}
