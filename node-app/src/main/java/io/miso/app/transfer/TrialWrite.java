package io.miso.app.transfer;

import io.miso.app.connection.ObjectNames;
import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.export.Expiry;
import io.miso.app.process.Stopwatch;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind.Trait;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;

/**
 * Finds out whether the node accepts values, by writing them under temporary names. A deletion cannot be part of a batch, so an exact import does
 * this before it deletes the data that the values replace.
 */
final class TrialWrite {
  /** Removes the leftovers of an interrupted import. */
  private static final Duration TTL = Duration.ofHours(1);

  private TrialWrite() {}

  /** @param refused receives each of the CRDTs that the node does not accept */
  static void run(
      ObjectNames stored,
      List<ExportedCrdt> crdts,
      BiConsumer<ExportedCrdt, MisoException> refused) {
    Map<String, ExportedCrdt> originals = new HashMap<>();
    Changes changes = new Changes(
        stored.object(),
        (trial, refusal) ->
            refused.accept(Objects.requireNonNull(originals.get(trial.name())), refusal));
    for (ExportedCrdt crdt : crdts) {
      ExportedCrdt trial = temporaryCopy(crdt);
      originals.put(trial.name(), crdt);
      // The real write reports the notes.
      new Difference(false, change -> changes.add(trial, change), note -> {})
          .ofAnyType(stored, trial, null, Expiry.NONE);
    }
    changes.apply();
    originals.keySet().forEach(stored.object()::deleteCrdt);
  }

  private static ExportedCrdt temporaryCopy(ExportedCrdt crdt) {
    Expiry expiry = crdt.kind().has(Trait.NO_EXPIRY)
        ? Expiry.NONE
        : new Expiry(Optional.of(Stopwatch.now().plus(TTL)), Map.of(), true);
    return new ExportedCrdt(
        crdt.line(),
        crdt.function(),
        crdt.object(),
        "miso-import:" + UUID.randomUUID(),
        crdt.kind(),
        crdt.content(),
        expiry);
  }
}
