package io.miso.node.failover;

import io.miso.grpc.replication.v1.CommitPosition;
import java.util.Optional;

/** An operator has ended failover. Only the last primary's copy enters ordinary replication, because the others may have deleted or unacknowledged data. */
final class Ending implements FailoverState {
  private final FailoverRole role;
  private boolean isErased;

  Ending(FailoverRole role) {
    this.role = role;
  }

  @Override
  public void advance() {
    if (!role.copy.isIdle()) {
      return;
    }
    if (isErased || role.isPrimary()) {
      role.end();
    } else {
      isErased = true;
      role.copy.erase(CommitPosition.getDefaultInstance());
    }
  }

  @Override
  public Optional<String> obstacle() {
    return Optional.of("its primary is being removed");
  }
}
