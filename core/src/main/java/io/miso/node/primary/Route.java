package io.miso.node.primary;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.ReplyGate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a function's commands run now.
 *
 * @param isHere true if this node is the primary, or is about to be
 * @param link the stream to the primary, if the kind is {@link Kind#REMOTE}
 * @param fault why no node serves the commands; empty if one does
 * @param gate holds the replies, if this node serves a function with failover
 */
public record Route(
    Kind kind,
    Assignment assignment,
    boolean isHere,
    @Nullable PeerLink link,
    String fault,
    @Nullable ReplyGate gate) {

  /** What a node does with a command. */
  public enum Kind {
    /** The function has no primary, so every node runs it. */
    ANY_NODE,
    SERVING,
    REMOTE,
    /** The primary is starting or moving. The command waits; the route changes within seconds. */
    WAITING,
    UNAVAILABLE
  }

  static final Route ANY_NODE =
      new Route(Kind.ANY_NODE, Assignment.initial("", ""), false, null, "");

  /** Creates a route without a gate. */
  public Route(
      Kind kind, Assignment assignment, boolean isHere, @Nullable PeerLink link, String fault) {
    this(kind, assignment, isHere, link, fault, null);
  }

  /** Returns true if the function is outside ordinary replication, so that only its primary may read it. */
  public boolean hasFailover() {
    return assignment.isAutomatic();
  }

  /** Returns true if this node runs the function's commands. */
  public boolean isLocal() {
    return kind == Kind.ANY_NODE || kind == Kind.SERVING;
  }

  /** Returns the refusal of a write on this node. */
  public Optional<Refused> refusal() {
    if (isLocal()) {
      return Optional.empty();
    }
    return Optional.of(
        isHere
            ? new Refused(Reason.UNAVAILABLE, "", explanation())
            : new Refused(
                Reason.NOT_ALLOWED,
                "",
                "not allowed: only node '" + assignment.name() + "', the primary of function '"
                    + assignment.function() + "', accepts its writes"));
  }

  /** Returns the fault as a sentence for clients. */
  public String explanation() {
    return "function '" + assignment.function() + "' is unavailable: " + fault;
  }

  PrimaryStatus status() {
    return PrimaryStatus.newBuilder()
        .setFunction(assignment.function())
        .setNode(assignment.name())
        .setEpoch(assignment.epoch())
        .setServesHere(kind == Kind.SERVING)
        .setFault(fault)
        .build();
  }
}
