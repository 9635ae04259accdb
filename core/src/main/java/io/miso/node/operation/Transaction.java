package io.miso.node.operation;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import java.util.Optional;

/**
 * Reads and changes CRDTs of one object atomically; see {@link NodeOperations#transact}. Reads see
 * the transaction's own changes. An instance is valid only while the transaction's body runs.
 *
 * <p>The methods throw {@link IllegalArgumentException} for a name that was not declared.
 */
public interface Transaction {
  /** Returns the visible state under a name, whatever its type; empty if the name has no content. */
  Optional<Crdt<?>> lookup(String name);

  /** Performs a step. A refused step changes nothing, and does not discard the other steps. */
  StepResult perform(String name, CrdtType type, Step step);

  /** Applies an update; see {@link #perform}. */
  default StepResult update(String name, CrdtType type, Update update) {
    return perform(name, type, new Step.Change(update));
  }

  /** Discards all changes so far. The body may continue with further steps. */
  void discard();
}
