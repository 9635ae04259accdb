package io.miso.node.trigger;

import io.miso.grpc.replication.v1.TriggerReport.Role;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Route;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Finds the reasons why a valid trigger may not work as its operator intends. */
final class Warnings {
  private Warnings() {}

  static List<String> of(Trigger trigger, Collection<Trigger> all) {
    List<String> warnings = new ArrayList<>();
    Route route = trigger.scope.route(trigger.function);
    boolean isPrimaryExcluded = route.isHere()
        ? !trigger.scope.mayDeliver()
        : primary(trigger).filter(member -> member.is(Role.EXCLUDED)).isPresent();
    if (isPrimaryExcluded && (route.hasFailover() || consumes(trigger))) {
      warnings.add(
          "no node can " + (route.hasFailover() ? "deliver the events" : "consume the entries")
              + ", because the primary '" + route.assignment().name()
              + "' has MISO_TRIGGER_DELIVER=false; remove that setting, or move the primary");
    }
    if (consumes(trigger) && !trigger.scope.settings.site().uplinks().isEmpty()) {
      warnings.add(
          "this site has a parent: the trigger cannot consume read-only entries, and may remove others before the parent has them; consume in the parent site if it needs them");
    }
    if (mayHaveOlderPeer(trigger)) {
      warnings.add(
          "a node has not confirmed the trigger; the format 'binary' waits until no node of the site runs release 0.5");
    }
    for (Trigger other : all) {
      if (!other.equals(trigger)
          && !Retention.applies(other.definition())
          && (consumes(trigger) || consumes(other))
          && trigger.selection().mayOverlap(other.selection())) {
        warnings.add(
            "trigger '" + other.definition().getName()
                + "' may select the same keys, and one trigger can consume entries before the other has delivered them; use separate keys, or trim instead of consuming");
      }
    }
    return warnings;
  }

  /** Returns true if a warning depends on a peer that has yet to report. */
  static boolean awaitReports(Trigger trigger) {
    return mayHaveOlderPeer(trigger)
        || primary(trigger).filter(member -> !member.hasReported()).isPresent();
  }

  private static boolean mayHaveOlderPeer(Trigger trigger) {
    return trigger.definition().getSpec().getBinary()
        && trigger.scope.host.primaries().links().stream()
            .anyMatch(
                link -> link.isReachable() && !trigger.election.member(link).hasReported());
  }

  private static Optional<Member> primary(Trigger trigger) {
    return Optional.ofNullable(trigger.scope.route(trigger.function).link())
        .filter(PeerLink::isReachable)
        .map(trigger.election::member);
  }

  private static boolean consumes(Trigger trigger) {
    return trigger.definition().getSpec().getConsume();
  }
}
