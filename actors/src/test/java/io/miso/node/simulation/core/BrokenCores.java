package io.miso.node.simulation.core;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.BatchAcknowledgement;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.EscrowRow;
import io.miso.grpc.replication.v1.FetchAnswer;
import io.miso.grpc.replication.v1.Gift;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PositionReport;
import io.miso.grpc.replication.v1.RestoreAnswer;
import io.miso.node.TestNodes;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.rights.OtherSites;
import io.miso.node.engine.rights.Participants;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.ForwardingDurability;
import io.miso.node.engine.table.ForwardingStoredReplicas;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.engine.table.QueuedChange;
import io.miso.node.engine.table.Replication;
import io.miso.node.engine.table.Replication.FetchEnd;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.CrdtUpdate;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.log.OutgoingStates;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.Disk;
import io.miso.node.storage.ForwardingDisk;
import java.io.IOException;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Cores with one defect each, for {@link ScriptedSimTest}, and sound variants for {@link CoreSimTest}. */
final class BrokenCores {
  private BrokenCores() {}

  /** A node that lost its disk comes back under its old id, and counts its births from the start. */
  static final class ReusedReplicaId implements CoreVariant {
    @Override
    public NodeId afterLoss(NodeId before, Supplier<NodeId> fresh) {
      return before;
    }

    @Override
    public Births births(Births sound) {
      return new Births(sound.given().node());
    }
  }

  /** A dropped replica reuses its id, even if some of its writes are missing. */
  static final class HastyReturn implements CoreVariant {
    @Override
    public Births births(Births sound) {
      return new Births(sound.given().node()) {
        @Override
        public ReplicaId next() {
          return sound.next();
        }

        @Override
        public void dropped(long copy, ReplicaId replica, long events) {
          super.dropped(copy, replica, 0);
        }

        @Override
        public @Nullable ReplicaId again(
            long copy, CrdtType type, ToLongFunction<ReplicaId> events) {
          return super.again(copy, type, replica -> 0);
        }
      };
    }
  }

  /** No CRDT is on disk any more when a node comes back. */
  static final class ForgetfulDisk implements CoreVariant {
    @Override
    public Disk disk(Disk sound) {
      return new ForwardingDisk(sound) {
        @Override
        public void read(Reader reader) throws IOException {
          sound.read((number, record) -> {
            if (isMetadata(record)) {
              reader.record(number, record);
            }
          });
        }
      };
    }
  }

  /** The digest of a replica stays in the index when its checkpoint is replaced. */
  static final class StaleIndex implements CoreVariant {
    @Override
    public Disk disk(Disk sound) {
      return new ForwardingDisk(sound) {
        @Override
        public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException {
          Map<Long, byte[]> stale = new HashMap<>();
          for (Map.Entry<Long, byte[]> each : written.entrySet()) {
            if (!isDigest(each.getValue()) || sound.record(each.getKey()) == null) {
              stale.put(each.getKey(), each.getValue());
            }
          }
          sound.commit(stale, removed);
        }
      };
    }
  }

  /** An evicted replica is taken for absent. */
  static final class AbsentWhenEvicted implements CoreVariant {
    @Override
    public Durability durability(Durability sound) {
      return ForwardingDurability.withStored(sound, new ForwardingStoredReplicas(sound.stored()) {
        @Override
        public List<SavedCrdt> read(ObjectKey object, String name) {
          return List.of();
        }
      });
    }
  }

  /** Clocks differ, one jumps by a year, and only the network fails; nothing is broken. */
  static final class SkewedClocks implements CoreVariant {
    @Override
    public Set<FaultKind> faults() {
      return EnumSet.of(
          FaultKind.CUT, FaultKind.ISOLATION, FaultKind.DELAY, FaultKind.STREAM_BREAK);
    }

    @Override
    public boolean leasesEnd() {
      return false;
    }

    @Override
    public boolean hasWrongClocks() {
      return true;
    }
  }

  /** Each node goes by the clock of its machine. */
  static final class RawClocks implements CoreVariant {
    @Override
    public NodeClock clock(NodeClock sound) {
      return sound.machine();
    }
  }

  /** More is wanted of stocks than there is; nothing is broken. */
  static final class ScarceStocks implements CoreVariant {
    @Override
    public long delivery() {
      return 5;
    }
  }

  /** Functions spread and transfer rights; nothing is broken. */
  static final class SpreadStocks implements CoreVariant {
    @Override
    public boolean spreadsRights() {
      return true;
    }
  }

  /** A node never asks for its share of the rights. */
  static final class NoRefill implements CoreVariant {
    @Override
    public Replication replication(Replication sound) {
      return new Forwarding(sound) {
        @Override
        public Participants participants(String function, boolean onlyConnected) {
          return Participants.NONE;
        }
      };
    }
  }

  /** Who asked for rights gets twice as many as the giver gave up. */
  static final class DoubledRights implements CoreVariant {
    @Override
    public StreamHandler streams(StreamHandler sound) {
      return new StreamHandler() {
        @Override
        public CompletionStage<?> onFrame(PeerFrame frame) {
          if (!frame.hasRightsAnswer()) {
            return sound.onFrame(frame);
          }
          PeerFrame.Builder doubled = frame.toBuilder();
          doubled
              .getRightsAnswerBuilder()
              .clearStates()
              .addAllStates(Batches.edited(
                  frame.getRightsAnswer().getStatesList(),
                  state -> state
                      .getBoundedCounterBuilder()
                      .getRowsBuilderList()
                      .forEach(DoubledRights::doubleGifts)));
          return sound.onFrame(doubled.build());
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
          sound.onClosed(cause);
        }
      };
    }

    private static void doubleGifts(EscrowRow.Builder row) {
      for (Gift.Builder gift : row.getGiftsBuilderList()) {
        row.setGranted(row.getGranted() + gift.getAmount());
        gift.setAmount(2 * gift.getAmount());
      }
    }
  }

  /** A node starts from an old backup; nothing is broken. It has kept its id since, and no clock was set. */
  static final class OldBackups implements CoreVariant {
    @Override
    public Set<FaultKind> faults() {
      return EnumSet.complementOf(EnumSet.of(FaultKind.CRASH_WITHOUT_DISK, FaultKind.CLOCK_JUMP));
    }

    @Override
    public boolean leasesEnd() {
      return false;
    }

    @Override
    public boolean startsFromBackup() {
      return true;
    }
  }

  /** A node that starts again takes its disk for the latest: it keeps its replica ids, and fetches nothing. */
  static final class TrustedBackup implements CoreVariant {
    @Override
    public boolean startsFromBackup() {
      return true;
    }

    @Override
    public Births births(Births sound) {
      return new Births(sound.given().node()) {
        @Override
        public ReplicaId next() {
          return sound.next();
        }
      };
    }

    @Override
    public Replication afterRestart(Replication sound) {
      return new MissingRestore().replication(sound);
    }
  }

  /** Large states are read where they are not yet; nothing is broken. */
  static final class LargeReads implements CoreVariant {
    @Override
    public Set<FaultKind> faults() {
      return EnumSet.of(FaultKind.DELAY, FaultKind.STREAM_BREAK);
    }

    @Override
    public boolean readsLargeStates() {
      return true;
    }
  }

  /** The restore of a large state is over with its first part. */
  static final class FirstPartOnly implements CoreVariant {
    @Override
    public StreamHandler answers(StreamHandler sound, Map<CrdtAddress, Long> requests) {
      return new StreamHandler() {
        @Override
        public CompletionStage<?> onFrame(PeerFrame frame) {
          CompletionStage<?> handled = sound.onFrame(frame);
          for (CrdtUpdate part : Batches.updates(frame.getBatch())) {
            Long request = requests.remove(part.address());
            if (request != null && Workload.isLong(part.address().getName())) {
              handled = handled.thenCompose(joined -> sound.onFrame(complete(request)));
            }
          }
          return handled;
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
          sound.onClosed(cause);
        }
      };
    }

    private static PeerFrame complete(long request) {
      return PeerFrame.newBuilder()
          .setRestoreAnswer(RestoreAnswer.newBuilder().setRequest(request).setComplete(true))
          .build();
    }
  }

  /** Others are told of changes before they are on disk, so that a node that comes back writes other ones under the same names. */
  static final class HastyCore implements CoreVariant {
    @Override
    public Durability durability(Durability sound) {
      return new Durability() {
        @Override
        public boolean keeps() {
          return sound.keeps();
        }

        @Override
        public void changed(QueuedChange change) {
          sound.changed(change);
        }

        @Override
        public void dropped(CrdtHandle handle) {
          sound.dropped(handle);
        }

        @Override
        public void whenSaved(Runnable action) {
          action.run();
        }

        @Override
        public long reserve(long stamp) {
          return sound.reserve(stamp);
        }
      };
    }
  }

  /** The cores go by other settings than were given. */
  record OtherSettings(NodeSettings settings) implements CoreVariant {
    OtherSettings(String changed) {
      this(TestNodes.settings(changed));
    }

    @Override
    public NodeSettings settings(NodeSettings sound) {
      return settings;
    }
  }

  /** The first operation goes on without asking anybody. */
  static final class MissingRestore implements CoreVariant {
    @Override
    public Replication replication(Replication sound) {
      return new Forwarding(sound) {
        @Override
        public void restore(ObjectKey object, String name, RestoreMode mode, FetchEnd proceed) {
          proceed.run();
        }
      };
    }
  }

  /** A fetch is answered from memory, whether or not that is on disk. */
  static final class UnsavedAnswers implements CoreVariant {
    @Override
    public void responds(NodeLife life, PeerFrame frame, StreamLink link) {
      FetchAnswer.Builder answer =
          FetchAnswer.newBuilder().setFirst(frame.getFetchRequest().getFirst());
      for (CrdtAddress asked : Frames.spelledOut(frame.getFetchRequest().getAddressesList())) {
        for (CrdtHandle replica : life.table().here(Frames.object(asked), asked.getName())) {
          answer.addAllStates(
              new OutgoingStates().add(replica.key(), replica.published(), true).encode());
        }
      }
      if (answer.getStatesCount() > 0) {
        link.send(PeerFrame.newBuilder().setFetchAnswer(answer).build());
      }
    }
  }

  /** A peer is told that it has caught up as soon as it asks. */
  static final class EarlyCatchUp implements CoreVariant {
    @Override
    public void responds(NodeLife life, PeerFrame frame, StreamLink link) {
      if (frame.hasCatchUpRequest()) {
        link.send(PeerFrame.newBuilder().setCaughtUp(frame.getCatchUpRequest()).build());
      }
    }
  }

  /** Who lacks rights does without. */
  static final class MissingRights implements CoreVariant {
    @Override
    public Replication replication(Replication sound) {
      return new Forwarding(sound) {
        @Override
        public void askForRights(RightsQuestion question, Runnable answered) {
          answered.run();
        }
      };
    }
  }

  /** What deletions left goes by age, whoever has not heard of them. */
  static final class GoneByAge implements CoreVariant {
    @Override
    public Replication replication(Replication sound) {
      return new Forwarding(sound) {
        @Override
        public Holders holders(String function) {
          Holders holders = sound.holders(function);
          return new Holders(holders.wantedHere(), holders.wanting(), List.of());
        }
      };
    }
  }

  /** Replication as it is, for a core in which one part of it is wrong. */
  private static class Forwarding implements Replication {
    private final Replication sound;

    private Forwarding(Replication sound) {
      this.sound = sound;
    }

    @Override
    public void publish(List<LocalChange> changes) {
      sound.publish(changes);
    }

    @Override
    public void confirm(NodeId peer, String function, LongConsumer confirmed) {
      sound.confirm(peer, function, confirmed);
    }

    @Override
    public void restore(ObjectKey object, String name, RestoreMode mode, FetchEnd proceed) {
      sound.restore(object, name, mode, proceed);
    }

    @Override
    public void held(String function) {
      sound.held(function);
    }

    @Override
    public void released(String function) {
      sound.released(function);
    }

    @Override
    public void losesData(String function) {
      sound.losesData(function);
    }

    @Override
    public void askForRights(RightsQuestion question, Runnable answered) {
      sound.askForRights(question, answered);
    }

    @Override
    public void inviteToRights(NodeId peer, CrdtKey key, Consumer<@Nullable ReplicaId> answered) {
      sound.inviteToRights(peer, key, answered);
    }

    @Override
    public Participants participants(String function, boolean onlyConnected) {
      return sound.participants(function, onlyConnected);
    }

    @Override
    public OtherSites otherSites() {
      return sound.otherSites();
    }

    @Override
    public List<NodeId> peersNamed(String name) {
      return sound.peersNamed(name);
    }

    @Override
    public void offerRights(NodeId peer, CrdtKey key) {
      sound.offerRights(peer, key);
    }

    @Override
    public Holders holders(String function) {
      return sound.holders(function);
    }
  }

  /** Nodes are full again and again, and little else goes wrong. */
  static final class FullNodes implements CoreVariant {
    @Override
    public Set<FaultKind> faults() {
      return EnumSet.of(
          FaultKind.FULL_HEAP, FaultKind.STREAM_BREAK, FaultKind.DELAY, FaultKind.UNREGISTRATION);
    }
  }

  /** What a full node does not take counts as taken. */
  static final class HollowAcknowledgement implements CoreVariant {
    @Override
    public StreamHandler streams(StreamHandler sound) {
      return new StreamHandler() {
        @Override
        public CompletionStage<?> onFrame(PeerFrame frame) {
          return sound.onFrame(
              frame.hasBatchRefusal()
                  ? LostResend.acknowledgement(frame.getBatchRefusal().getSequence())
                  : frame);
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
          sound.onClosed(cause);
        }
      };
    }
  }

  /** What peers send comes without its end, so that it stays. */
  static final class EndlessCopies implements CoreVariant {
    @Override
    public StreamHandler streams(StreamHandler sound) {
      return new StreamHandler() {
        @Override
        public CompletionStage<?> onFrame(PeerFrame frame) {
          if (!frame.hasBatch()) {
            return sound.onFrame(frame);
          }
          PeerFrame.Builder endless = frame.toBuilder();
          endless
              .getBatchBuilder()
              .clearEncoded()
              .addAllEncoded(Batches.edited(
                  frame.getBatch().getEncodedList(), state -> state.clearExpiries()));
          return sound.onFrame(endless.build());
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
          sound.onClosed(cause);
        }
      };
    }
  }

  /** A full node takes whatever peers send. */
  static final class Insatiable implements CoreVariant {
    @Override
    public HeapRoom heap(HeapRoom sound) {
      return new HeapRoom();
    }
  }

  /** No node restarts or stops running a function, so no scan makes up for a mistake in the log; nothing is broken. */
  static final class LinkFaults implements CoreVariant {
    @Override
    public Set<FaultKind> faults() {
      return EnumSet.complementOf(EnumSet.of(
          FaultKind.CRASH_WITHOUT_DISK,
          FaultKind.CRASH_WITH_DISK,
          FaultKind.FULL_HEAP,
          FaultKind.UNREGISTRATION,
          FaultKind.CLOCK_JUMP));
    }

    @Override
    public boolean leasesEnd() {
      return false;
    }
  }

  /** The reports of positions are changed on their way. */
  private abstract static class WrongReports implements CoreVariant {
    abstract void change(PositionReport.Builder report);

    @Override
    public StreamHandler streams(StreamHandler sound) {
      return new StreamHandler() {
        @Override
        public CompletionStage<?> onFrame(PeerFrame frame) {
          PeerFrame.Builder changed = frame.toBuilder();
          if (frame.hasPositionReport()) {
            change(changed.getPositionReportBuilder());
          }
          return sound.onFrame(changed.build());
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
          sound.onClosed(cause);
        }
      };
    }
  }

  /** A node claims to have more of the sender's log than it has stored, so a scan starts too late. */
  static final class OverstatedPosition extends WrongReports {
    @Override
    void change(PositionReport.Builder report) {
      if (report.hasReceived()) {
        report.getReceivedBuilder().setCovered(report.getReceived().getCovered() + 20);
      }
    }
  }

  /** A node claims to have everything of third nodes, so their changes are not forwarded. */
  static final class OverstatedOthers extends WrongReports {
    @Override
    void change(PositionReport.Builder report) {
      report
          .getOthersBuilderList()
          .forEach(each -> each.setSent(Long.MAX_VALUE).setCovered(Long.MAX_VALUE));
    }
  }

  /** A node keeps its positions although it drops the data for which they vouch. */
  static final class KeptPositions implements CoreVariant {
    @Override
    public Replication replication(Replication sound) {
      return new Forwarding(sound) {
        @Override
        public void losesData(String function) {}
      };
    }
  }

  /** A node hands a function over without waiting for the peer's position. */
  static final class UnconfirmedHandover implements CoreVariant {
    @Override
    public Replication replication(Replication sound) {
      return new Forwarding(sound) {
        @Override
        public void confirm(NodeId peer, String function, LongConsumer confirmed) {
          confirmed.accept(Long.MAX_VALUE);
        }
      };
    }
  }

  /** The receiver joins only the first log entry of a batch, and acknowledges all. */
  static class SkippedEntries implements CoreVariant {
    List<EncodedStates> joined(List<EncodedStates> entries) {
      return entries.subList(0, Math.min(1, entries.size()));
    }

    @Override
    public StreamHandler streams(StreamHandler sound) {
      return new StreamHandler() {
        @Override
        public CompletionStage<?> onFrame(PeerFrame frame) {
          if (!frame.hasBatch()) {
            return sound.onFrame(frame);
          }
          List<EncodedStates> joined = joined(frame.getBatch().getEncodedList());
          return sound.onFrame(Frames.batch(
              frame.getBatch().toBuilder().clearEncoded().addAllEncoded(joined).build()));
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
          sound.onClosed(cause);
        }
      };
    }
  }

  /** A scan ends without its ranges. */
  static final class SkippedRanges extends SkippedEntries {
    @Override
    List<EncodedStates> joined(List<EncodedStates> entries) {
      return entries.stream().filter(entry -> !entry.hasBulk()).toList();
    }
  }

  /** What is unacknowledged when a stream breaks counts as acknowledged, so it does not go out again. */
  static final class LostResend implements CoreVariant {
    private static final int MORE_THAN_ANY_WINDOW = 16;

    @Override
    public StreamHandler streams(StreamHandler sound) {
      return new StreamHandler() {
        private long last;

        @Override
        public CompletionStage<?> onFrame(PeerFrame frame) {
          last = Math.max(last, frame.getBatchAcknowledgement().getSequence());
          return sound.onFrame(frame);
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
          for (long next = last + 1; next <= last + MORE_THAN_ANY_WINDOW; next++) {
            sound.onFrame(acknowledgement(next));
          }
          sound.onClosed(cause);
        }
      };
    }

    private static PeerFrame acknowledgement(long sequence) {
      return PeerFrame.newBuilder()
          .setBatchAcknowledgement(BatchAcknowledgement.newBuilder().setSequence(sequence))
          .build();
    }
  }
}
