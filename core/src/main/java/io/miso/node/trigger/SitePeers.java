package io.miso.node.trigger;

import io.miso.grpc.replication.v1.TriggerDefinition;
import io.miso.grpc.replication.v1.TriggerFrame;
import io.miso.node.engine.loop.Countdowns;
import io.miso.node.primary.PeerLink;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The streams to the nodes of this site that know triggers. No other node gets a definition, and so a secret. */
final class SitePeers {
  private static final long CONFIRM_TIMEOUT_MS = 5_000;

  private record Confirmation(PeerLink link, long number) {}

  private final TriggerScope scope;
  private final Set<PeerLink> links = new LinkedHashSet<>();
  private final Map<Confirmation, Runnable> awaited = new HashMap<>();
  private long lastConfirmation;

  SitePeers(TriggerScope scope) {
    this.scope = scope;
  }

  /** Forgets the closed streams, and sends the definitions on the new ones. */
  void refresh(Collection<TriggerDefinition> definitions) {
    Collection<PeerLink> open = scope.host.primaries().links();
    links.removeIf(
        link -> !link.equals(scope.host.primaries().link(link.identity().id())));
    for (PeerLink link : open) {
      if (links.add(link)) {
        definitions.forEach(definition -> link.send(frame(definition)));
      }
    }
  }

  List<PeerLink> reachable() {
    return links.stream().filter(PeerLink::isReachable).toList();
  }

  /** Returns true if this node reaches each node of its site that it knows of. */
  boolean areAllConnected() {
    return scope.host.view().rows().keySet().stream()
        .allMatch(node -> node.equals(scope.self())
            || Optional.ofNullable(scope.host.primaries().link(node))
                .filter(PeerLink::isReachable)
                .isPresent());
  }

  void announce(TriggerDefinition definition) {
    links.forEach(link -> link.send(frame(definition)));
  }

  private static TriggerFrame.Builder frame(TriggerDefinition definition) {
    return definition.getSpec().getBinary()
        ? TriggerFrame.newBuilder().setBinaryDefinition(definition)
        : TriggerFrame.newBuilder().setDefinition(definition);
  }

  /** Runs an action once this node and its reachable peers have each other's definitions, or after a timeout. */
  void confirm(Runnable action) {
    long number = ++lastConfirmation;
    List<PeerLink> asked = reachable();
    Runnable next = Countdowns.of(asked.size() + 1, scope.orAfter(CONFIRM_TIMEOUT_MS, () -> {
      awaited.keySet().removeIf(each -> each.number() == number);
      action.run();
    }));
    for (PeerLink link : asked) {
      awaited.put(new Confirmation(link, number), next);
      link.send(TriggerFrame.newBuilder().setConfirm(number));
    }
    next.run();
  }

  void confirmed(PeerLink link, long number) {
    Optional.ofNullable(awaited.remove(new Confirmation(link, number))).ifPresent(Runnable::run);
  }
}
