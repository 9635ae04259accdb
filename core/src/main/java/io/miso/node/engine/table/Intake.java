package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.heap.Fullness;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.types.Growth;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Selects which of a peer's states are joined: all of them, or for a full function those that need no more room. Thread-safe. */
public final class Intake {

  /**
   * A state or delta that a peer sent.
   *
   * @param isFull true if it is the peer's full state, or part of a transfer of that state
   */
  public record Incoming(CrdtKey key, Crdt<?> state, boolean isFull) {
    public Incoming(CrdtKey key, Crdt<?> state) {
      this(key, state, false);
    }
  }

  /**
   * The states of a batch that are to be joined.
   *
   * @param untaken the refused states, to be reported to the peer; the sequence is not set
   */
  public record Taken(List<Incoming> states, BatchRefusal untaken) {}

  /** The empty refusal, used if all states are accepted. */
  public static final BatchRefusal NOTHING = BatchRefusal.getDefaultInstance();

  private final CrdtTable table;
  private final HeapRoom room;

  public Intake(CrdtTable table, HeapRoom room) {
    this.table = table;
    this.room = room;
  }

  /**
   * Accepts all states unless their function is full. A concurrent join may change what is refused, but
   * by no more than the joined state.
   *
   * @param always selects CRDTs that are accepted as far as they can be evicted again: those that this node
   *     requested, which a function would otherwise read as empty
   */
  public Taken take(List<Incoming> states, Predicate<CrdtKey> always) {
    Fullness full = room.functions().fullness();
    if (!full.isFull()) {
      return new Taken(states, NOTHING);
    }
    List<Incoming> taken = new ArrayList<>();
    BatchRefusal.Builder untaken = BatchRefusal.newBuilder();
    for (Incoming theirs : states) {
      if (!full.includes(theirs.key().object().function())) {
        taken.add(theirs);
        continue;
      }
      @Nullable CrdtHandle here;
      try {
        here = table.get(theirs.key());
      } catch (DamagedReplicaException damage) {
        // The peer's state may repair it.
        taken.add(theirs);
        continue;
      }
      @Nullable
      Published mine = here == null || here.published().version() == 0 ? null : here.published();
      // A tombstone can be dropped only once every holder has it.
      boolean isTombstone = theirs.isFull() && !theirs.state().isLive();
      boolean staysOnDisk =
          mine != null && mine.version() == Versions.EVICTED && !room.admitsLoads();
      boolean isHuge =
          room.isFull() && mine != null && HeapEstimate.of(mine) > StoredReplicas.MAX_HEAP_BYTES;
      if ((always.test(theirs.key()) && !isHuge)
          || (mine == null ? isTombstone : !staysOnDisk && !grows(mine, theirs))) {
        taken.add(theirs);
      } else if (mine == null) {
        untaken.addLacking(KeyHash.of(theirs.key()));
      } else {
        untaken.addGrowing(KeyHash.of(theirs.key()));
      }
    }
    return new Taken(taken, untaken.addAllFullFunctions(full.announcedNames()).build());
  }

  private static boolean grows(Published mine, Incoming theirs) {
    try {
      return Growth.isOf(mine.state(), theirs.state());
    } catch (DamagedReplicaException lostPage) {
      return true;
    }
  }

  public static int count(BatchRefusal untaken) {
    return untaken.getLackingCount() + untaken.getGrowingCount();
  }
}
