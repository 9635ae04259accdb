package io.miso.node.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.Iterator;
import org.junit.jupiter.api.Test;

/** The standard health service, as a client of grpc-java sees it. */
final class HealthTest {
  private static final HealthCheckRequest NODE = HealthCheckRequest.getDefaultInstance();

  @Test
  void node_servesFromWhenItIsReadyUntilItLeaves() throws Exception {
    try (SilentSeed seed = new SilentSeed();
        ServedNode node = seed.knownTo()) {
      ManagedChannel channel = channel(node);
      try {
        HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(channel);
        assertThat(health.check(NODE).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        Iterator<HealthCheckResponse> watched = health.watch(NODE);
        assertThat(watched.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        seed.hangUp();
        assertThat(watched.next().getStatus()).isEqualTo(ServingStatus.SERVING);
        assertThat(health.check(NODE).getStatus()).isEqualTo(ServingStatus.SERVING);

        node.node().close();

        assertThat(watched.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        assertThat(watched.hasNext()).isFalse();
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void everyService_hasTheHealthOfTheNode_andWhatIsNoServiceIsNotFound() {
    try (ServedNode node = new ServedNode()) {
      ManagedChannel channel = channel(node);
      try {
        HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(channel);
        Iterator<HealthCheckResponse> watched = health.watch(of("miso.middleware.SetService"));
        ServingStatus status = watched.next().getStatus();
        assertThat(status == ServingStatus.SERVING ? status : watched.next().getStatus())
            .isEqualTo(ServingStatus.SERVING);
        for (String service : new String[] {
          "miso.middleware.ORMapService", "miso.node.v1.NodeService", "grpc.health.v1.Health"
        }) {
          assertThat(health.check(of(service)).getStatus())
              .as(service)
              .isEqualTo(ServingStatus.SERVING);
        }
        StatusRuntimeException unknown =
            catchThrowableOfType(StatusRuntimeException.class, () -> health.check(of("Nobody")));
        assertThat(unknown.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
        Iterator<HealthCheckResponse> nobody = health.watch(of("Nobody"));
        assertThat(nobody.next().getStatus()).isEqualTo(ServingStatus.SERVICE_UNKNOWN);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void watchersThatJustWent_doNotKeepTheNodeFromLeaving() {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "watched");
    try {
      Health health = new Health();
      synchronized (health) { // so that it does not learn of their ends in time
        for (int watcher = 0; watcher < 100; watcher++) {
          health
              .watch()
              .toMat(Sink.head(), Keep.right())
              .run(system)
              .toCompletableFuture()
              .join();
        }

        assertThatCode(health::leave).doesNotThrowAnyException();
      }
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  private static HealthCheckRequest of(String service) {
    return HealthCheckRequest.newBuilder().setService(service).build();
  }

  private static ManagedChannel channel(ServedNode node) {
    return NettyChannelBuilder.forAddress(node.node().host(), node.node().port())
        .usePlaintext()
        .build();
  }
}
