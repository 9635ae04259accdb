package io.miso.node.query;

import io.miso.crdt.Crdt;
import io.miso.crdt.ORSet;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.SortField;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.operation.Update;
import io.miso.node.security.NotAllowedException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Adds or removes the definition of an index, by an ordinary write. */
public final class IndexChange {
  private IndexChange() {}

  /** Completes once the write is acknowledged. Writes nothing if the definitions are already as wanted. */
  public static CompletionStage<?> apply(
      NodeOperations node, String function, String name, List<SortField> fields, boolean exists) {
    IndexDefinition definition = new IndexDefinition(name, SortField.ofIndex(fields));
    CrdtKey key = IndexDefinition.keyOf(function);
    return node.read(key).thenApply(IndexChange::stateOf).thenCompose(set -> {
      List<IndexDefinition> defined = IndexDefinition.allOf(set);
      if (((ORSet) set).contains(definition.toElement()) == exists) {
        return CompletableFuture.completedStage(set);
      }
      if (exists && defined.size() >= IndexDefinition.MAX_COUNT) {
        throw new LimitException("cannot create the index, because the function has "
            + IndexDefinition.MAX_COUNT + "; drop one first");
      }
      Update update = exists
          ? new Update.SetAdd(definition.toElement(), false)
          : new Update.SetRemove(definition.toElement());
      return node.update(key, update).thenApply(IndexChange::stateOf);
    });
  }

  private static Crdt<?> stateOf(Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      String message = "cannot change the indexes: " + refused.message();
      throw switch (refused.reason()) {
        case LIMIT, BUSY -> new LimitException(message);
        case NOT_ALLOWED -> new NotAllowedException(message);
        case INTERNAL -> new UnconfirmedException(message);
        default -> new UnavailableException(message);
      };
    }
    return ((Outcome.Done) outcome).state();
  }
}
