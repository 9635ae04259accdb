package io.miso.node.trigger;

import io.miso.grpc.node.v1.DeadLetter;
import io.miso.grpc.node.v1.TriggerRequest;
import io.miso.grpc.node.v1.TriggerResponse;
import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.grpc.replication.v1.TriggerDefinition;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Route;
import io.miso.node.settings.TriggerSpecs;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Executes one request of an operator. A change succeeds once this node has stored it, and the reachable peers have had time to. */
final class OperatorRequest {
  private static final long CATCH_UP_TIMEOUT_MS = 20_000;
  private static final long REPORT_TIMEOUT_MS = 2_000;

  private final TriggerScope scope;
  private final Definitions definitions;
  private final SitePeers peers;
  private final TriggerRequest request;
  private final String name;
  private final CompletableFuture<TriggerResponse> reply;
  private final long deadlineMs;

  OperatorRequest(
      TriggerScope scope,
      Definitions definitions,
      SitePeers peers,
      TriggerRequest request,
      CompletableFuture<TriggerResponse> reply) {
    this.scope = scope;
    this.definitions = definitions;
    this.peers = peers;
    this.request = request;
    this.name = request.getName();
    this.reply = reply;
    this.deadlineMs = scope.nowMs() + CATCH_UP_TIMEOUT_MS;
  }

  /** Starts once this node has its peers' definitions, and has committed the writes from before the request. */
  void start() {
    peers.confirm(() -> scope.durability.whenSafe(isSaved -> scope.execute(this::run)));
  }

  private void run() {
    try {
      TriggerSpecs.checkName(name);
      long version = definitions.nextVersion(name);
      switch (request.getAction()) {
        case ADD, ADD_BINARY -> add(TriggerSpecs.checked(request.getSpec()));
        case REPLACE, REPLACE_BINARY -> replace(unconfigured());
        case PAUSE -> change(known().setIsPaused(true));
        case RESUME -> change(Retention.cancel(trigger().definition()).setIsPaused(false));
        case RETRY -> change(known().setVersion(version).setRetryVersion(version));
        case DISCARD -> change(known().setVersion(version).setDiscardVersion(version));
        case SKIP -> change(known().setVersion(version).setSkipVersion(version));
        case REMOVE -> change(unconfigured().clearSpec());
        case REMOVE_FORMER -> change(known().clearFormer());
        case LIST_DEAD_LETTERS -> listLetters(trigger().ledger);
        case UNRECOGNIZED ->
          throw new IllegalArgumentException("this release does not know the action");
      }
    } catch (IllegalArgumentException
        | IllegalStateException
        | LimitException
        | UnavailableException refusal) {
      reply.completeExceptionally(refusal);
    }
  }

  private Trigger trigger() {
    return definitions
        .trigger(name)
        .orElseThrow(() -> new IllegalStateException(
            "there is no trigger '" + name + "'; 'miso trigger list' shows the names"));
  }

  private TriggerDefinition.Builder known() {
    return trigger().definition().toBuilder();
  }

  private TriggerDefinition.Builder unconfigured() {
    TriggerDefinition.Builder known = Retention.cancel(trigger().definition());
    if (known.getSpec().equals(scope.settings.triggers().definitions().get(name))
        && known.getIsConfigured()) {
      throw new IllegalStateException("trigger '" + name
          + "' comes from the configuration; change it there, and restart the nodes");
    }
    return known;
  }

  /** The starter needs the function's data to tell what is older than the trigger. With failover, only the primary is sure to have it. */
  private void add(TriggerSpec spec) {
    boolean exists = definitions.trigger(name).isPresent();
    if (exists && !Retention.applies(trigger().definition())) {
      throw new IllegalStateException(
          "trigger '" + name + "' exists already; use --replace to change it");
    }
    if (definitions.triggers().stream()
            .filter(each -> !Retention.applies(each.definition()))
            .count()
        >= TriggerSpecs.MAX_TRIGGERS) {
      throw new LimitException(
          "trigger limit reached: a site can have " + TriggerSpecs.MAX_TRIGGERS + " triggers");
    }
    if (spec.getFunctionBytes().size() > scope.settings.limits().nameBytes()) {
      throw new IllegalArgumentException(
          "the function's name is longer than miso.limits.name-bytes");
    }
    Route route = scope.route(spec.getFunction());
    if (exists && trigger().function.equals(spec.getFunction()) && !spec.getExisting()) {
      replace(unconfigured().setIsPaused(false));
    } else if (route.hasFailover() || hasData(spec.getFunction())) {
      PeerLink primary = route.hasFailover() ? route.link() : null;
      change(definitions.fresh(
          name, spec, primary == null ? scope.self() : primary.identity().id()));
    }
  }

  /** Returns true if this node has caught up on a function. Otherwise the request runs again later. */
  private boolean hasData(String function) {
    scope.host.engine().renew(function);
    if (scope.host.view().wantsHere(function) && !scope.host.isCatchingUp(function)) {
      return true;
    }
    if (scope.nowMs() >= deadlineMs) {
      throw new UnavailableException(
          "this node is still receiving the data of function '" + function + "'; try again");
    }
    scope.later(this, Triggers.TICK_MS, this::start);
    return false;
  }

  private void replace(TriggerDefinition.Builder known) {
    TriggerSpec.Builder spec = request.getSpec().toBuilder();
    if (!spec.getFunction().equals(known.getSpec().getFunction())) {
      throw new IllegalStateException(
          "the function of a trigger cannot change; remove the trigger, and add it again");
    }
    if (spec.getSecret().isEmpty()) {
      spec.setSecret(known.getSpec().getSecret());
    }
    change(known.setSpec(TriggerSpecs.checked(spec.build())).setIsConfigured(false));
  }

  private void change(TriggerDefinition.Builder next) {
    scope.durability.refusal().ifPresent(refused -> {
      throw new UnavailableException(refused.message());
    });
    definitions.change(next);
    peers.confirm(() -> scope.durability.whenSafe(isSaved -> scope.execute(() -> {
      if (isSaved) {
        respond(scope.nowMs() + REPORT_TIMEOUT_MS);
      } else {
        reply.completeExceptionally(new UnsavedException(
            "the change has taken effect, but this node cannot write it to its disk"));
      }
    })));
  }

  private void respond(long latestMs) {
    Trigger defined = request.hasSpec() ? definitions.trigger(name).orElse(null) : null;
    if (defined == null) {
      reply.complete(TriggerResponse.getDefaultInstance());
    } else if (Warnings.awaitReports(defined) && scope.nowMs() < latestMs) {
      scope.later(this, Triggers.TICK_MS, () -> respond(latestMs));
    } else {
      reply.complete(TriggerResponse.newBuilder()
          .addAllWarnings(Warnings.of(defined, definitions.triggers()))
          .build());
    }
  }

  private void listLetters(Ledger ledger) {
    if (hasData(ObjectKey.TRIGGER_FUNCTION)) {
      ledger.refresh(() -> reply.complete(TriggerResponse.newBuilder()
          .addAllDeadLetters(ledger.letters().values().stream()
              .flatMap(List::stream)
              .map(Letter::details)
              .sorted(Comparator.comparingLong(DeadLetter::getFailedMs))
              .toList())
          .build()));
    }
  }
}
