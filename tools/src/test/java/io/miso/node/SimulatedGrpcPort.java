package io.miso.node;

import akka.http.javadsl.Http;
import akka.http.javadsl.ServerBinding;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.settings.ServerSettings;
import io.miso.node.actor.Lives;
import io.miso.node.actor.NodeSystem;
import io.miso.node.endpoint.NodeServices;
import io.miso.node.security.Guard;
import io.miso.node.session.Sessions;
import io.miso.node.session.SessionsOnDisk;
import io.miso.node.simulation.SimulatedNode;
import io.miso.node.socket.DirectServer;
import io.miso.node.storage.Storage;
import io.miso.node.transport.ConnectionGuard;
import io.miso.surroundings.Address;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A real port with the gRPC services of a simulated node. It stays bound while one node replaces another. */
public final class SimulatedGrpcPort {
  private final NodeSystem system;
  private final Address address;
  private final Random sessionIds = new Random(1);
  private volatile @Nullable Served served;

  private record Served(
      SimulatedNode node, Sessions sessions, NodeServices services, DirectServer direct) {}

  /** Binds a free port, until the system ends. */
  public SimulatedGrpcPort(NodeSystem system) {
    this.system = system;
    ServerBinding binding = Http.get(system.system())
        .newServerAt("127.0.0.1", 0)
        .withSettings(ServerSettings.create(system.serverSettings()))
        .bind(this::handle)
        .toCompletableFuture()
        .join();
    this.address = new Address("127.0.0.1", binding.localAddress().getPort());
  }

  public Address address() {
    return address;
  }

  public void attach(SimulatedNode node) {
    Lives lives = ((SimulatedDatabaseHost) node.databaseHost()).lives();
    Sessions sessions = new Sessions(
        lives::id,
        lives.node().incarnation(),
        address.toString(),
        node.settings(),
        node.forFunctions(),
        Guard.open(),
        node.clock(),
        sessionIds::nextLong,
        lives.node().storage().map(Storage::sessions).orElse(SessionsOnDisk.NONE),
        lives.current().router()::recordingEpoch,
        lives.node().limits());
    // It does not listen, so sessions stay on gRPC.
    DirectServer direct =
        new DirectServer(node.settings(), address.port(), 0, node.clock(), () -> true);
    NodeServices services = new NodeServices(
        node.settings(),
        node.forFunctions(),
        Guard.open(),
        node::functions,
        () -> lives.node().storage(),
        sessions,
        peerRequest -> unavailable(),
        ConnectionGuard.plaintext(
            false,
            node.settings().connections(),
            Runtime.getRuntime().maxMemory(),
            lives.node().limits()),
        node.clock(),
        system.streams(),
        lives.node().limits(),
        direct,
        () -> {
          throw new AssertionError("a client opened a direct connection");
        });
    Served attached = new Served(node, sessions, services, direct);
    served = attached;
    sweepPeriodically(attached);
  }

  /** Refuses new calls until the next node is attached. */
  public void detach() {
    Served last = served;
    served = null;
    if (last != null) {
      last.direct.close();
    }
  }

  private void sweepPeriodically(Served attached) {
    if (attached.equals(served)) {
      attached.sessions.sweep();
      long intervalMs = attached.node.settings().functions().checkInterval().toMillis();
      var unused = attached.node.clock().after(intervalMs, () -> sweepPeriodically(attached));
    }
  }

  private CompletionStage<HttpResponse> handle(HttpRequest request) throws Exception {
    Served current = served;
    return current == null ? unavailable() : current.services.apply(request);
  }

  private static CompletionStage<HttpResponse> unavailable() {
    return CompletableFuture.completedStage(
        HttpResponse.create().withStatus(StatusCodes.SERVICE_UNAVAILABLE));
  }
}
