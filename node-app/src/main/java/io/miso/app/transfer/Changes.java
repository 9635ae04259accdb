package io.miso.app.transfer;

import io.miso.app.export.Content.ExportedCrdt;
import io.miso.sdk.Batch;
import io.miso.sdk.MisoException;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.StatefulObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * Applies changes to one object in batches of bounded size. If a batch is refused, its changes are
 * retried one by one, so that one failing CRDT does not block the others.
 */
final class Changes {
  private static final int MOST_OPERATIONS = 1000;

  /** A quarter of a node's request limit. */
  private static final long MOST_BYTES = 1 << 20;

  /**
   * Operations on one CRDT that only make sense together.
   *
   * @param bytes about how much of a request they take
   * @param expiry operations that set expiry times, innermost first. They end every batch that contains the change, so that an interrupted import
   *     leaves no data without its TTL. Changes may share them; a batch performs each one once.
   */
  record Change(long bytes, List<Operation> operations, List<Operation> expiry) {
    static Change of(long bytes, Operation... operations) {
      return new Change(bytes, List.of(operations), List.of());
    }

    Change expiring(Operation setExpiry) {
      List<Operation> all = new ArrayList<>(expiry);
      all.add(setExpiry);
      return new Change(bytes, operations, all);
    }

    int size() {
      return operations.size() + expiry.size();
    }
  }

  /** One operation, on an object or in a batch. */
  interface Operation {
    CompletionStage<?> perform(ObjectCrdts crdts);
  }

  private record Waiting(ExportedCrdt crdt, Change change) {}

  private final StatefulObject object;
  private final BiConsumer<ExportedCrdt, MisoException> refused;
  private final List<Waiting> waiting = new ArrayList<>();
  private final Set<String> refusedNames = new HashSet<>();
  private int operations;
  private long bytes;

  /**
   * Creates an empty set of changes.
   *
   * @param refused called once for each CRDT that refuses a change; its later changes are skipped
   */
  Changes(StatefulObject object, BiConsumer<ExportedCrdt, MisoException> refused) {
    this.object = object;
    this.refused = refused;
  }

  void add(ExportedCrdt crdt, Change change) {
    if (refusedNames.contains(crdt.name())) {
      return;
    }
    if (operations + change.size() > MOST_OPERATIONS || bytes + change.bytes() > MOST_BYTES) {
      apply();
    }
    waiting.add(new Waiting(crdt, change));
    operations += change.size();
    bytes += change.bytes();
  }

  /** Applies the pending changes. */
  void apply() {
    List<Waiting> all = List.copyOf(waiting);
    waiting.clear();
    operations = 0;
    bytes = 0;
    if (all.isEmpty()) {
      return;
    }
    try {
      apply(all);
    } catch (MisoException.Unavailable | MisoException.Unconfirmed e) {
      throw e;
    } catch (MisoException refusal) {
      all.forEach(this::applyAlone);
    }
  }

  private void applyAlone(Waiting each) {
    if (refusedNames.contains(each.crdt().name())) {
      return;
    }
    try {
      apply(List.of(each));
    } catch (MisoException.Unavailable | MisoException.Unconfirmed e) {
      throw e;
    } catch (MisoException refusal) {
      refusedNames.add(each.crdt().name());
      refused.accept(each.crdt(), refusal);
    }
  }

  private void apply(List<Waiting> all) {
    Batch batch = object.batch();
    Set<Operation> expiry = new LinkedHashSet<>();
    for (Waiting each : all) {
      // Move shared operations to the end: a map's expiry follows those of its fields.
      each.change().expiry().forEach(expiry::remove);
      expiry.addAll(each.change().expiry());
      for (Operation operation : each.change().operations()) {
        operation.perform(batch);
      }
    }
    for (Operation operation : expiry) {
      operation.perform(batch);
    }
    batch.apply();
  }
}
