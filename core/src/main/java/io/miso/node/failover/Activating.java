package io.miso.node.failover;

import java.util.Optional;

/** The roles name this node as the primary, but it does not lead yet. */
final class Activating implements FailoverState {
  /** Beyond this, one of the two clocks is wrong, and waiting would only prolong the outage. */
  private static final long MAX_CLOCK_WAIT_MS = 5_000;

  private final FailoverRole role;
  private final FailoverScope scope;
  private final long sinceMs;

  /** True in the epoch of a forced takeover, until the copy has been declared complete. */
  private boolean acceptsAnyCopy;

  Activating(FailoverRole role, boolean acceptsAnyCopy) {
    this.role = role;
    this.scope = role.scope;
    this.sinceMs = role.time.nowMs();
    this.acceptsAnyCopy = acceptsAnyCopy;
  }

  @Override
  public void advance() {
    if (!role.copy.isIdle() || scope.incarnation() == 0) {
      return;
    }
    if (!role.copy.isComplete()) {
      if (acceptsAnyCopy && isOwnEpoch()) {
        acceptsAnyCopy = false;
        role.copy.declareComplete(role.term());
      }
    } else if (!isOwnEpoch()) {
      proposeRestart();
    } else if (hasReachedPredecessorsTime()) {
      role.enter(new Leading(role));
    }
  }

  private boolean isOwnEpoch() {
    return role.roles().value().getIncarnation() == scope.incarnation();
  }

  /** A new epoch voids the proposals of the previous start. The standby may take over first, because this node's disk could be an old copy. */
  private void proposeRestart() {
    if (scope.unfitness().isEmpty()
        && (role.roles().standby() == null || role.time.since(sinceMs) > 2 * scope.timeoutMs())) {
      role.proposals.propose(role.roles().restarted(scope.node(), scope.incarnation()));
    }
  }

  /** A lock that has expired on the previous primary must not revive on a slower clock. */
  private boolean hasReachedPredecessorsTime() {
    return scope.clock().millis() >= role.primaryTimeMs
        || role.time.since(sinceMs) > MAX_CLOCK_WAIT_MS;
  }

  @Override
  public Optional<String> obstacle() {
    return Optional.of(
        role.copy.isComplete() || acceptsAnyCopy
            ? role.ofPrimary(scope.unfitness().orElse("is starting")) + role.votersFault()
            : role.ofPrimary("has a restored or damaged copy") + role.remedy());
  }
}
