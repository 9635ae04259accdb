package io.miso.node.simulation.core;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.primary.Route;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** All nodes try to issue ids from a counter of a function with a primary, while an operator moves that primary. */
final class PrimaryWorkload {
  static final String FUNCTION = "jobs";

  private static final CrdtKey IDS =
      new CrdtKey(ObjectKey.defaultOf(FUNCTION), "ids", CrdtType.PNCOUNTER);
  private static final int STEPS_PER_MOVE = 6;
  private static final int MOVE_TIMEOUT_MS = 3_000;
  private static final long POLL_MS = 500;
  private static final long PATIENCE_MS = 60_000;

  private final World world;
  private long issued;
  private long lastId;
  private @Nullable NodeLife lastIssuer;

  PrimaryWorkload(World world) {
    this.world = world;
  }

  /** Fails if a node serves beside another one. */
  static void checkSinglePrimary(World world, NodeLife life) {
    if (serves(life)) {
      List<NodeLife> serving =
          lives(world).stream().filter(PrimaryWorkload::serves).toList();
      Violation.unless(serving.size() < 2, "{} serve as the primary at once", serving);
    }
  }

  private static boolean serves(NodeLife life) {
    return route(life).kind() == Route.Kind.SERVING;
  }

  private static Route route(NodeLife life) {
    return life.primaries().route(FUNCTION);
  }

  private static List<NodeLife> lives(World world) {
    return world.places().stream().map(Place::life).filter(Objects::nonNull).toList();
  }

  /** Names the first primary. The network must be healthy. */
  void assign() {
    Place first = world.places().get(0);
    request(first, first, false);
    checkAvailable(() -> {});
  }

  void step() {
    if (world.random().nextInt(STEPS_PER_MOVE) == 0) {
      request(anyPlace(), anyPlace(), false);
    }
    lives(world).forEach(this::requestId);
  }

  /** Fails unless a node issues an id soon. */
  void checkAvailable(Runnable meanwhile) {
    long before = issued;
    long endMs = world.time().nowMs() + PATIENCE_MS;
    while (issued == before && world.time().nowMs() < endMs) {
      meanwhile.run();
      lives(world).forEach(this::requestId);
      world.time().runUntil(world.time().nowMs() + POLL_MS);
    }
    Violation.unless(
        issued > before,
        "no primary serves: {}",
        lives(world).stream().map(life -> route(life).fault()).toList());
  }

  private Place anyPlace() {
    return world.places().get(world.random().nextInt(world.places().size()));
  }

  /** Asks a node to change the primary, unless it has lost its disk and knows of none. A fault may make the change fail. */
  void request(Place at, Place successor, boolean force) {
    NodeLife life = at.life();
    if (life != null && (issued == 0 || life.primaries().hasPrimary(FUNCTION))) {
      world.trace().note(() -> life + " is asked to move the primary to " + successor);
      SetPrimaryRequest request = SetPrimaryRequest.newBuilder()
          .setFunction(FUNCTION)
          .setNode(successor.toString())
          .setForce(force)
          .setTimeoutMs(MOVE_TIMEOUT_MS)
          .build();
      life.enter(() -> life.peers()
          .way()
          .tell(peers -> peers.primary().change(request, new CompletableFuture<>())));
    }
  }

  private void requestId(NodeLife life) {
    if (life.primaries().hasPrimary(FUNCTION)) {
      life.enter(() -> life.update(IDS, new Update.CounterAdd(1), outcome -> {
        if (outcome instanceof Outcome.Done done) {
          issued(life, ((PNCounter) done.state()).value());
        }
      }));
    }
  }

  /** A lost disk takes the primary's unreplicated writes with it. */
  private void issued(NodeLife life, long id) {
    world.trace().note(() -> life + " issues id " + id);
    if (lastIssuer != null && lastIssuer.identity().equals(lastIssuer.place().identity())) {
      Violation.unless(
          id > lastId, "{} issues id {} after id {} of {}", life, id, lastId, lastIssuer);
      world.report().idsAfterMoves += life.place().equals(lastIssuer.place()) ? 0 : 1;
    }
    issued++;
    lastId = id;
    lastIssuer = life;
  }
}
