package io.miso.node.trigger;

import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.grpc.node.v1.TriggerFigures;
import io.miso.grpc.replication.v1.TriggerReport;
import io.miso.grpc.replication.v1.TriggerReport.Role;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.PeerLink;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the node that delivers a trigger, among those that reach each other. If none delivers, the best ready node claims the trigger. It starts once each peer has seen the
 * claim, and has none itself. Streams keep their order, so of two connected claimants at least one sees the other. It then keeps the trigger, so a node that returns changes nothing.
 */
final class Election {
  /** A broken stream is usually replaced within this time. */
  private static final long RECONNECT_MS = 2_000;

  private final TriggerScope scope;
  private final long generation;
  private final Map<PeerLink, Member> members = new LinkedHashMap<>();
  private List<Member> reachable = List.of();
  private Role role = Role.UNREADY;
  private boolean isPrimary;
  private boolean isFull;
  private long claim;
  private long nextClaimMs = Long.MIN_VALUE;

  Election(TriggerScope scope, long generation) {
    this.scope = scope;
    this.generation = generation;
  }

  Member member(PeerLink link) {
    return members.computeIfAbsent(link, Member::new);
  }

  List<Member> reachable() {
    return reachable;
  }

  Optional<Member> deliveringPeer() {
    return reachable.stream().filter(member -> member.is(Role.DELIVERING)).findFirst();
  }

  void refresh(List<PeerLink> links, boolean servesAsPrimary, boolean isFunctionFull) {
    if (reachable.stream().anyMatch(member -> goesFirst(member) && !links.contains(member.link))) {
      nextClaimMs = scope.nowMs() + RECONNECT_MS;
    }
    reachable = links.stream().map(this::member).toList();
    members.keySet().removeIf(PeerLink::isClosed);
    isPrimary = servesAsPrimary;
    isFull = isFunctionFull;
  }

  /** Returns true if this node refuses new data that a ready peer accepts, and so could not deliver it. */
  boolean defersToPeerWithRoom() {
    return isFull
        && !isPrimary
        && reachable.stream()
            .anyMatch(member -> !member.report().getIsFull()
                && !member.is(Role.EXCLUDED)
                && !member.is(Role.UNREADY));
  }

  /** Takes the next step of a node that does not deliver. Returns true if it is to start. */
  boolean contend(boolean isReady) {
    if (!isReady) {
      role = scope.mayDeliver() ? Role.UNREADY : Role.EXCLUDED;
    } else if (scope.nowMs() < nextClaimMs || reachable.stream().anyMatch(this::goesFirst)) {
      role = Role.READY;
    } else {
      if (role != Role.CLAIMING) {
        claim++;
      }
      role = reachable.stream()
              .allMatch(
                  member -> member.report().getSeenClaim() == claim && !member.is(Role.CLAIMING))
          ? Role.DELIVERING
          : Role.CLAIMING;
    }
    return role == Role.DELIVERING;
  }

  private boolean goesFirst(Member member) {
    return !member.hasReported()
        || member.is(Role.DELIVERING)
        || ((member.is(Role.READY) || member.is(Role.CLAIMING)) && outranksThis(member));
  }

  /** Returns true if this node has to stop delivering: after a partition, or for the primary, which alone can consume entries. */
  boolean mustYield() {
    return reachable.stream()
        .anyMatch(member -> member.is(Role.DELIVERING)
            ? outranksThis(member)
            : member.is(Role.READY) && member.report().getIsPrimary() && !isPrimary);
  }

  /** Rendezvous hashing spreads the triggers over the nodes. */
  private boolean outranksThis(Member member) {
    return member.report().getIsPrimary() == isPrimary
        ? rank(member.id()) > rank(scope.self())
        : !isPrimary;
  }

  private long rank(NodeId node) {
    return Hashing.xxh3_64().hashLongLongLongToLong(generation, node.high(), node.low());
  }

  void report(TriggerFigures figures, long position, long contentSalt) {
    TriggerReport own = TriggerReport.newBuilder()
        .setGeneration(generation)
        .setRole(role)
        .setIsPrimary(isPrimary)
        .setIsFull(isFull)
        .setClaim(claim)
        .setContentSalt(contentSalt)
        .setFigures(figures)
        .build();
    reachable.forEach(member -> member.send(own, position));
  }
}
