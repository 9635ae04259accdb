package io.miso.node.failover;

import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.grpc.replication.v1.FailoverRoles;
import io.miso.node.voting.Arbiter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One function's requests to the voters. They may be lost, or take effect much later, so a caller repeats a proposal for as long as it wants it. */
final class Proposals {
  private static final long REPEAT_MS = 100;
  private static final long POLL_MS = 2_000;
  private static final long RESTING_POLL_MS = 30_000;

  private final FailoverRole role;
  private @Nullable Roles askedFrom;
  private long askedAtMs;
  private long nextVerificationMs;

  /** The base of the latest proposal, which can take effect while these roles last. */
  private @Nullable Roles proposedFrom;

  Proposals(FailoverRole role) {
    this.role = role;
  }

  /** Asks the voters to replace the present roles. */
  void propose(Roles next) {
    Roles base = role.roles();
    if (base.equals(askedFrom) && role.time.since(askedAtMs) < REPEAT_MS) {
      return;
    }
    askedFrom = base;
    proposedFrom = base;
    // The register's own version starts again if an operator resets the voters.
    read(entry -> {
      if (base.equals(role.roles())) {
        role.scope
            .arbiter()
            .compareAndSet(
                base.function(),
                entry.version(),
                next.value().toByteString(),
                current -> role.scope.host().execute(() -> learn(current)));
      }
    });
  }

  /** Asks the voters whether the present roles are still the latest, and runs an action if so. A caller repeats this like a proposal. */
  void verify(Runnable verified) {
    if (role.time.nowMs() < nextVerificationMs) {
      return;
    }
    nextVerificationMs = role.time.nowMs() + REPEAT_MS;
    Roles base = role.roles();
    request(entry -> {
      if (base.equals(role.roles()) && base.equals(decode(entry))) {
        nextVerificationMs = 0;
        verified.run();
      }
    });
  }

  /** Occasionally looks for a decision whose answer was lost. */
  void poll(boolean isResting) {
    boolean isUnlikely = isResting && !role.roles().equals(proposedFrom);
    if (role.time.since(askedAtMs) >= (isUnlikely ? RESTING_POLL_MS : POLL_MS)) {
      askedFrom = null;
      read(entry -> {});
    }
  }

  private void read(Consumer<Arbiter.Entry> next) {
    askedAtMs = role.time.nowMs();
    request(next);
  }

  private void request(Consumer<Arbiter.Entry> next) {
    role.scope
        .arbiter()
        .read(
            role.function,
            entry -> role.scope.host().execute(() -> {
              learn(entry);
              next.accept(entry);
            }));
  }

  private void learn(Arbiter.Entry entry) {
    role.learn(decode(entry));
  }

  private Roles decode(Arbiter.Entry entry) {
    try {
      return new Roles(FailoverRoles.parseFrom(entry.value()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the voters have invalid roles for " + role.function, e);
    }
  }
}
