package io.miso.node.failover;

import io.miso.grpc.replication.v1.FailoverNode;
import io.miso.node.engine.Engine;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.primary.Primaries;
import io.miso.node.primary.PrimaryCore;
import io.miso.node.primary.PrimaryHost;
import io.miso.node.settings.NodeSettings;
import io.miso.node.voting.Arbiter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The parts of a node that failover uses.
 *
 * @param host runs tasks in the one actor that calls this package
 * @param losesData reports that a function's positions in ordinary replication are void
 */
public record FailoverScope(
    PrimaryHost host,
    PrimaryCore core,
    Primaries primaries,
    Arbiter arbiter,
    Engine engine,
    Durability durability,

    NodeClock clock,
    Consumer<String> losesData) {

  /** The {@link #unfitness} of a node that stops. Peers compare this text. */
  static final String LEAVING = "is shutting down";

  /** The {@link #unfitness} of a witness. Peers compare this text. */
  static final String WITNESS = "is a witness";

  NodeSettings settings() {
    return host.settings();
  }

  NodeId self() {
    return host.view().self();
  }

  long incarnation() {
    return host.view().ownRow().getIncarnation();
  }

  long timeoutMs() {
    return settings().failover().timeout().toMillis();
  }

  FailoverNode node() {
    return Roles.node(self(), settings().nodeName());
  }

  /** Returns why this node cannot be a primary or a standby, as the predicate of a sentence. */
  Optional<String> unfitness() {
    if (settings().failover().isWitness()) {
      return Optional.of(WITNESS);
    }
    if (settings().failover().voters().isEmpty()) {
      return Optional.of("runs without MISO_VOTERS");
    }
    if (!durability.keeps()) {
      return Optional.of("has no storage");
    }
    if (core.isLeaving()) {
      return Optional.of(LEAVING);
    }
    return durability.refusal().map(refused -> "cannot write to its disk");
  }

  /** Commits at once, in any storage mode, and then runs an action in the actor. */
  void whenSaved(Runnable action) {
    host.whenStored(action);
    durability.commitEvery(Duration.ZERO);
  }

  /** Continues in the actor. A failure to read the disk stops the node. */
  <T> void then(CompletableFuture<T> result, Consumer<T> next) {
    var unused = result.whenComplete((value, failure) -> host.execute(() -> {
      if (failure == null) {
        next.accept(value);
      } else if (!(failure.getCause() instanceof NodeLeftException)) {
        throw new IllegalStateException("failover cannot use the node's data", failure);
      }
    }));
  }
}
