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

  private static final String ONLY_NODE = "not allowed: only node '";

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
                ONLY_NODE + assignment.name() + onlyPrimary(assignment.function())));
  }

  /** Returns the fault as a sentence for clients. */
  public String explanation() {
    return unavailable(assignment.function()) + fault;
  }

  /** Returns true for the message of a {@link #refusal}, which also reaches callers in exceptions. */
  public static boolean isRefusal(String function, String message) {
    return !message.isEmpty()
        && (message.startsWith(unavailable(function))
            || (message.startsWith(ONLY_NODE) && message.endsWith(onlyPrimary(function))));
  }

  private static String unavailable(String function) {
    return "function '" + function + "' is unavailable: ";
  }

  private static String onlyPrimary(String function) {
    return "', the primary of function '" + function + "', accepts its writes";
  }

  /** Returns the refusal of a change to a bounded counter. */
  public Optional<Refused> rightsRefusal() {
    return hasFailover()
        ? Optional.of(
            new Refused(
                Reason.INVALID,
                "",
                "function '" + assignment.function()
                    + "' has automatic failover, which would lose the rights of a BoundedCounter with their node; keep the counter in another function"))
        : Optional.empty();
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
