package io.miso.node.primary;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.grpc.replication.v1.PrimaryMessage;
import io.miso.node.operation.UnavailableException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The requests of operators. The present primary executes a move or a removal, and the new one executes a claim; any other node forwards the request. */
final class ChangeRequests {

  private static final int MAX_OPEN = 100;

  /** The executing node reports its own timeout first. */
  private static final long ANSWER_MARGIN_MS = 1_000;

  /** @param executor null unless the request was forwarded */
  private record Open(
      String function,
      @Nullable PeerLink executor,
      long deadlineMs,
      CompletableFuture<PrimaryStatus> reply) {}

  /** The reason why a request cannot be executed. */
  private static final class Refusal extends Exception {
    private static final long serialVersionUID = 1;

    Refusal(String reason) {
      super(reason, null, false, false);
    }
  }

  private final PrimaryCore core;
  private final Map<Long, Open> open = new LinkedHashMap<>();

  /** The requests that wait for a primary that is about to serve. That takes a few seconds at most. */
  private final List<Runnable> postponed = new ArrayList<>();

  ChangeRequests(PrimaryCore core) {
    this.core = core;
  }

  boolean isEmpty() {
    return open.isEmpty() && postponed.isEmpty();
  }

  /** Handles the request of an operator at this node. */
  void submit(SetPrimaryRequest request, CompletableFuture<PrimaryStatus> reply) {
    long id = core.nextRequest();
    long deadlineMs = core.host.nowMs() + request.getTimeoutMs() + ANSWER_MARGIN_MS;
    try {
      require(open.size() < MAX_OPEN, MAX_OPEN + " changes of primaries are in progress");
      PeerLink executor = executorOf(request);
      open.put(id, new Open(request.getFunction(), executor, deadlineMs, reply));
      if (executor == null) {
        executeWhenSettled(request, failure -> finish(id, failure));
      } else {
        executor.send(
            message(request.getFunction(), PrimaryMessage.Kind.CHANGE, id).setChange(request));
      }
    } catch (Refusal refusal) {
      open.remove(id);
      reply.completeExceptionally(new UnavailableException(String.valueOf(refusal.getMessage())));
    }
  }

  /** Handles a request that a peer has forwarded. */
  void forwarded(PrimaryMessage message, PeerLink from) {
    SetPrimaryRequest request = message.getChange();
    Consumer<String> answer = failure -> from.send(
        message(request.getFunction(), PrimaryMessage.Kind.CHANGE_ANSWER, message.getRequest())
            .setFailure(failure));
    executeWhenSettled(request, answer);
  }

  private void executeWhenSettled(SetPrimaryRequest request, Consumer<String> outcome) {
    Route route = core.primaries.route(request.getFunction());
    // The routes of a closed table never change, and this core does not get the next table.
    boolean willSettle = route.kind() == Route.Kind.WAITING && !core.primaries.isClosed();
    if (willSettle && !request.getForce() && postponed.size() < MAX_OPEN) {
      postponed.add(() -> executeWhenSettled(request, outcome));
      return;
    }
    try {
      require(executorOf(request) == null, "the primary has just changed; try again");
      execute(request, outcome);
    } catch (Refusal refusal) {
      outcome.accept(String.valueOf(refusal.getMessage()));
    }
  }

  private PrimaryMessage.Builder message(String function, PrimaryMessage.Kind kind, long request) {
    return PrimaryMessage.newBuilder()
        .setKind(kind)
        .setAssignment(core.assignment(function).encode())
        .setRequest(request);
  }

  /** @param failure empty if the change has succeeded */
  void finish(long id, String failure) {
    Open request = open.remove(id);
    if (request == null) {
      return;
    }
    if (failure.isEmpty()) {
      Assignment assignment = core.assignment(request.function());
      request
          .reply()
          .complete(core.primaries.route(request.function()).status().toBuilder()
              .setFunction(assignment.function())
              .setEpoch(assignment.epoch())
              .build());
    } else {
      request.reply().completeExceptionally(new UnavailableException(failure));
    }
  }

  /** Continues the postponed requests, and fails those whose result will not arrive. */
  void advance() {
    List<Runnable> waiting = List.copyOf(postponed);
    postponed.clear();
    waiting.forEach(Runnable::run);
    Map.copyOf(open).forEach((id, request) -> {
      if (core.host.nowMs() >= request.deadlineMs()
          || (request.executor() != null && !request.executor().isReachable())) {
        finish(id, "the change is unconfirmed; 'miso primary' shows whether it has taken effect");
      }
    });
  }

  /** Returns null for this node. */
  private @Nullable PeerLink executorOf(SetPrimaryRequest request) throws Refusal {
    Assignment present = core.assignment(request.getFunction());
    if (present.node() == null || request.getForce()) {
      return request.getNode().isEmpty() ? null : linkNamed(request.getNode());
    }
    if (present.node().equals(core.host.view().self())) {
      return null;
    }
    PeerLink primary = core.primaries.link(present.node());
    if ((primary == null || !primary.isReachable()) && !request.getNode().isEmpty()) {
      // Force would not help without the successor.
      var unused = linkNamed(request.getNode());
    }
    require(
        primary != null && primary.isReachable(),
        "the primary '" + present.name() + "' is unreachable. If it is down, run "
            + forced(request));
    return primary;
  }

  /** Returns null for this node. */
  private @Nullable PeerLink linkNamed(String name) throws Refusal {
    List<PeerLink> named = core.primaries.linksNamed(name);
    boolean isOwn = name.equals(core.host.settings().nodeName());
    require(
        named.size() + (isOwn ? 1 : 0) <= 1,
        "several nodes have the name '" + name + "'; give each its own MISO_NODE_NAME");
    require(
        isOwn || !named.isEmpty(),
        "no reachable node of this site and release has the name '" + name + "'");
    return isOwn ? null : named.get(0);
  }

  private void execute(SetPrimaryRequest request, Consumer<String> outcome) throws Refusal {
    Assignment present = core.assignment(request.getFunction());
    if (request.getNode().isEmpty() && !present.hasPrimary()) {
      outcome.accept("");
      return;
    }
    require(
        core.hasRoomFor(request.getFunction()),
        "at most " + PrimaryCore.MAX_FUNCTIONS + " functions can ever have a primary");
    if (present.node() == null && !request.getForce()) {
      requireAllNodes(request, present);
    }
    PeerLink successor = request.getNode().isEmpty() ? null : linkNamed(request.getNode());
    Role role = core.obtain(request.getFunction());
    boolean isServing = role.isServing();
    require(!role.isChanging(), "another change of this function's primary is in progress");
    require(
        isServing || present.node() == null || request.getForce(),
        core.primaries.route(request.getFunction()).explanation());
    if (request.getNode().isEmpty()) {
      role.remove(request.getForce(), outcome);
    } else if (successor != null) {
      role.moveTo(
          successor,
          core.host.nowMs() + request.getTimeoutMs(),
          failure ->
              outcome.accept(failure.isEmpty() ? "" : "the primary has not moved: " + failure));
    } else if (isServing) {
      outcome.accept("");
    } else {
      String unfitness =
          core.unfitness(request.getFunction(), request.getForce()).orElse("");
      require(unfitness.isEmpty(), "'" + request.getNode() + "' " + unfitness);
      role.claim(request.getForce(), outcome);
    }
  }

  /** A node that does not learn of a new primary keeps writing. */
  private void requireAllNodes(SetPrimaryRequest request, Assignment present) throws Refusal {
    require(
        core.host.hasDiscoveredPeers() && (!present.hasPrimary() || core.hasHeardAPeer()),
        "node '" + core.host.settings().nodeName()
            + "' has not heard from a peer since it started. If it has none, run "
            + forced(request));
    List<String> unheard = core.nodesWithout(link -> link.isHeard, present);
    require(
        unheard.isEmpty(),
        "these nodes are unreachable: " + String.join(", ", unheard) + ". If they are down, run "
            + forced(request));
  }

  private static String forced(SetPrimaryRequest request) {
    return "'" + PrimaryCommands.force(request.getFunction(), request.getNode()) + "'";
  }

  private static void require(boolean condition, String otherwise) throws Refusal {
    if (!condition) {
      throw new Refusal(otherwise);
    }
  }
}
