package io.miso.node.engine.rights;

import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** An operation that is applied at once, and whose result waits until the peers have received their rights. */
record DeferredReply(Operation operation, CompletableFuture<Void> delivered) implements Operation {

  @Override
  public List<Update> updates() {
    return operation.updates();
  }

  @Override
  public void fail(RuntimeException bug) {
    operation.fail(bug);
  }

  @Override
  public void refuse(Refused refused) {
    operation.refuse(refused);
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // delivering a result does not fail
  public Consumer<Boolean> applyTo(ReplicaUpdater replica) {
    Consumer<Boolean> respond = operation.applyTo(replica);
    return isSafe -> delivered.thenRun(() -> respond.accept(isSafe));
  }
}
