package io.miso.node;

import io.miso.node.actor.Life;
import io.miso.node.engine.Engine;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Damage;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.DeadlinePassedException;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One deletion of a name or an object, after its initial fetch. The deadline applies only until the
 * deletion begins. Its steps run on different threads, but one after the other.
 */
final class Deletion {
  private static final String IN_PART = "the object was only partly deleted; repeat the deletion";

  /** Each evicted CRDT leaves a tombstone in memory. This many may be deleted although the heap is full. */
  private static final int MIN_EVICTED = 10_000;

  private final Life life;
  private final Engine engine;
  private final ObjectKey object;
  private final Deadline deadline;
  private final @Nullable SessionRequest request;
  private final ObjectChange change;
  private final List<CompletableFuture<Boolean>> damaged = new ArrayList<>();
  private int withContent;
  private int evicted;

  /** @param request may have deleted some CRDTs before this node restarted; null if no client will retry */
  Deletion(
      Life life,
      ObjectKey object,
      Deadline deadline,
      @Nullable SessionRequest request,
      LongAdder operations) {
    this.life = life;
    this.engine = life.objects();
    this.object = object;
    this.deadline = deadline;
    this.request = request;
    this.change = new ObjectChange(engine, new Update.Delete(), request, operations);
  }

  /** Deletes all types under a name, or the whole object if the name is empty. Returns the number of CRDTs that had content. */
  CompletionStage<Integer> of(String name, @Nullable RestoreMode mode) {
    CompletionStage<Void> fetched = name.isEmpty()
        ? engine.ensureComplete(object, mode)
        : engine.ensureRestored(object, name, mode);
    return fetched
        .handle(
            (restored, failure) -> failure == null || (!name.isEmpty() && isDamage(failure, life))
                ? delete(name, failure != null)
                : CompletableFuture.<Void>failedStage(failure))
        .thenCompose(deleted -> deleted)
        .thenCompose(done -> CompletableFuture.allOf(damaged.toArray(CompletableFuture[]::new)))
        .thenApply(done -> withContent);
  }

  /** The fetch of a name is unavailable only if the name is damaged, the node is incomplete, or it stops. */
  static boolean isDamage(Throwable failure, Life life) {
    return failure instanceof UnavailableException
        && !(failure instanceof NodeLeftException)
        && !life.node().durability().isIncomplete();
  }

  private CompletionStage<Void> delete(String name, boolean isDamaged) {
    if (name.isEmpty()) {
      return onScanner(() -> change.applyTo(object, this::select, IN_PART));
    }
    // This may be an event loop, which must not read the disk.
    List<CrdtHandle> inMemory = engine.table().here(object, name);
    if (isDamaged) {
      return unlessLate(() -> {
        deleteDamaged(name);
        return CompletableFuture.completedStage(null);
      });
    }
    return inMemory.isEmpty() && engine.table().mayHaveStored(object)
        ? onScanner(() -> change.applyTo(select(name), IN_PART))
        : unlessLate(() -> change.applyTo(select(inMemory), IN_PART));
  }

  private CompletionStage<Void> onScanner(Supplier<CompletionStage<Void>> deletion) {
    return engine.scan(() -> unlessLate(deletion)).thenCompose(deleted -> deleted);
  }

  private CompletionStage<Void> unlessLate(Supplier<CompletionStage<Void>> deletion) {
    return deadline.isPast(life.node().clock())
        ? CompletableFuture.failedStage(new DeadlinePassedException())
        : deletion.get();
  }

  private List<CrdtKey> select(String name) {
    if (engine.table().here(object, name).isEmpty()
        && ++evicted > MIN_EVICTED
        && engine.isHeapFull()) {
      throw new UnsavedException(IN_PART + " in a minute: its tombstones fill this node's heap");
    }
    try {
      List<CrdtHandle> replicas = engine.table().ofName(object, name);
      if (replicas.stream().allMatch(each -> each.damage() == Damage.NONE)) {
        return select(replicas);
      }
    } catch (DamagedReplicaException damage) {
      // Its state is not needed to delete it.
    }
    deleteDamaged(name);
    return List.of();
  }

  /** If a peer has repaired the name meanwhile, it is deleted like any other. */
  private void deleteDamaged(String name) {
    withContent++;
    damaged.add(engine
        .deleteDamaged(object, name)
        .thenCompose(deleted -> deleted
            ? CompletableFuture.completedStage(true)
            : new Deletion(life, object, Deadline.NONE, request, new LongAdder())
                .of(name, null)
                .thenApply(count -> true)));
  }

  private List<CrdtKey> select(List<CrdtHandle> replicas) {
    List<CrdtKey> keys = new ArrayList<>(1);
    for (CrdtHandle replica : replicas) {
      SessionRecords records = replica.sessions();
      Published now = replica.published().asOf(life.node().clock().millis());
      if (request != null && records != null && records.answerTo(request) != null) {
        withContent++;
      } else if (now.isLive() || now.isEmptyWithDeadline()) {
        withContent += now.isLive() ? 1 : 0;
        keys.add(replica.key());
      }
    }
    return keys;
  }
}
