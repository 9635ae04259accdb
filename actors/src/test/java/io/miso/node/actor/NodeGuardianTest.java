package io.miso.node.actor;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.SecurityStatus;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.ExpectedLog;
import io.miso.node.LocalOperations;
import io.miso.node.StatusReport;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.PeerTransport;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.storage.StoredNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node as a whole, without peers. */
final class NodeGuardianTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);

  @Test
  void discoveryThatFails_endsTheNode() throws Exception {
    ExpectedLog.of(
        () -> {
          ActorRef<?> guardian =
              KIT.spawn(NodeGuardian.create(assembly(new Alone(true)), new CompletableFuture<>()));

          KIT.probe().expectTerminated(guardian);
        },
        "the transport is broken",
        "/nodes#");
  }

  @Test
  void nodeThatIsLeaving_refusesEveryOperation_insteadOfLeavingItOpen() throws Exception {
    NodeAssembly node = assembly(new Alone(false));
    CompletableFuture<Lives> started = new CompletableFuture<>();
    KIT.spawn(NodeGuardian.create(node, started));
    Lives lives = started.get(20, TimeUnit.SECONDS);
    LocalOperations operations = new LocalOperations(
        lives, new StatusReport(lives, "here", SecurityStatus::getDefaultInstance));
    Update add = new Update.CounterAdd(1);
    assertThat(operations.update(COUNTER, add).toCompletableFuture().get(20, TimeUnit.SECONDS))
        .isInstanceOf(Outcome.Done.class);

    operations.leave();

    assertThat(operations.update(COUNTER, add))
        .isCompletedWithValueMatching(outcome -> outcome instanceof Outcome.Refused refused
            && refused.reason() == Outcome.Reason.UNAVAILABLE);
    assertThat(whatElseANodeDoes(operations))
        .allSatisfy(stage -> assertThat(stage.toCompletableFuture())
            .failsWithin(Duration.ofSeconds(20))
            .withThrowableThat()
            .withCauseInstanceOf(NodeLeftException.class));
  }

  private static Stream<CompletionStage<?>> whatElseANodeDoes(NodeOperations operations) {
    return Stream.of(
        operations.delete(OBJECT, "counter"),
        operations.deleteObject(OBJECT),
        operations.expireObject(OBJECT, new Update.Expire(1, true), Deadline.NONE),
        operations.list(OBJECT),
        operations.sync(OBJECT, Duration.ofSeconds(1)),
        operations.register("f", "pod", "", ""),
        operations.unregister("f", "pod"),
        operations.status());
  }

  private static NodeAssembly assembly(PeerTransport transport) {
    return NodeAssembly.of(
        StoredNode.inMemory(TestNodes.id(1)),
        Optional.empty(),
        TestNodes.settings("grpc.port = 0"), // no peer can dial it again
        () -> 0,
        new Random(1),
        transport,
        id -> List.of(),
        new LimitCounts());
  }

  /** Nobody can be dialled and nobody calls. */
  private record Alone(boolean broken) implements PeerTransport {
    @Override
    public PeerStream dial(Seed address, Function<Seed, PeerFrame> hello, StreamHandler handler) {
      throw new AssertionError("nobody is dialled");
    }

    @Override
    public void acceptWith(Function<PeerStream, StreamHandler> acceptor) {
      if (broken) {
        throw new IllegalStateException("the transport is broken");
      }
    }

    @Override
    public Seed ownAddressTowards(Seed peer) {
      return peer;
    }
  }
}
