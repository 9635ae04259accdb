package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.Refusal;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Binding;

/** Creates the exceptions for all the ways in which an operation can fail. */
public final class Endings {

  private static final String MAYBE = "; the change may or may not have been applied";

  private final String address;
  private volatile String refusal = "";

  /** @param address {@code host:port}, for messages */
  public Endings(String address) {
    this.address = address;
  }

  /**
   * Records why the node denied this client access.
   *
   * @param reason empty if the connection failed for another reason
   */
  public void refused(String reason) {
    refusal = reason;
  }

  private MisoException notAllowed() {
    return new MisoException.NotAllowed("the node at " + address + " denied access: " + refusal);
  }

  /** Returns the exception for a call that was never sent because there is no connection. */
  public MisoException notConnected(String reason) {
    if (!refusal.isEmpty()) {
      return notAllowed();
    }
    return new MisoException.Unavailable(notReached(address, reason), null);
  }

  /** Returns the exception for a call that was never sent although there is a connection. */
  MisoException notSent(String reason) {
    return new MisoException.Unavailable(
        "not sent to the node at " + address + ": " + reason, null);
  }

  /** Returns the exception for a call that was sent but not answered. */
  MisoException noAnswer(boolean changes, String reason) {
    if (!changes && !refusal.isEmpty()) {
      return notAllowed();
    }
    String message = "no response from the node at " + address + ": " + reason;
    return changes
        ? new MisoException.Unconfirmed(message + MAYBE, null)
        : new MisoException.Unavailable(message, null);
  }

  MisoException tooLarge(long bytes, long most) {
    return new MisoException.LimitExceeded(
        "request too large: " + bytes + " bytes, the node at " + address + " accepts at most "
            + most,
        null);
  }

  /** Returns the exception for a call or watch that needs a later protocol revision. */
  MisoException nodeTooOld() {
    return new MisoException.InvalidRequest(
        "",
        "not sent: the node at " + address
            + " runs an older release without this type, operation or scope; upgrade the node");
  }

  MisoException tooManyWatches(int most) {
    return new MisoException.LimitExceeded(
        "watch limit reached: the node at " + address + " allows " + most + " watches per session",
        null);
  }

  MisoException notReported() {
    return new MisoException.Unavailable(
        "the change was applied, but no delivery report arrived from the node at " + address
            + "; call sync to check replication",
        null);
  }

  /** Returns the exception for an applied write whose delivery report the node refused. */
  MisoException notWaitedFor(Refusal refusal) {
    String message = Binding.Delivered.NOBODY_WAITS + refusal.getMessage();
    return refused(refusal.toBuilder().setMessage(message).build(), false);
  }

  /** Converts a refusal from the node to an exception. */
  public MisoException refused(Refusal refusal, boolean changes) {
    String field = refusal.getField();
    String message = field.isEmpty() ? refusal.getMessage() : field + ": " + refusal.getMessage();
    return switch (refusal.getReason()) {
      // Only a batch has conditions, and its decoder names the one that failed.
      case INVALID, BATCH, CONDITION -> new MisoException.InvalidRequest(field, message);
      case WRONG_TYPE -> new MisoException.WrongType(message);
      case OUT_OF_RANGE -> new MisoException.OutOfRange(message);
      case RIGHTS -> new MisoException.InsufficientRights(message);
      case NOT_ALLOWED -> new MisoException.NotAllowed(message);
      case LIMIT -> new MisoException.LimitExceeded(message, null);
      case TOO_LARGE ->
        new MisoException.LimitExceeded(
            refusal.getApplied() ? message + "; the change was applied" : message, null);
      case UNAVAILABLE ->
        new MisoException.Unavailable("the node at " + address + " is not ready: " + message, null);
      case INTERNAL, REASON_UNSPECIFIED, UNRECOGNIZED ->
        refusal.getApplied()
            ? new MisoException.Unconfirmed(
                "the node at " + address + " reported: " + message, null)
            : noAnswer(changes, message);
    };
  }

  public static String notReached(String address, String reason) {
    return "cannot reach a MISO node at " + address + " (" + reason
        + "); check that the daemon is running and that MISO_HOST_IP and MISO_HOST_PORT point to it";
  }

  /** The node violated the protocol. Nothing more that it sends in this session is trusted. */
  public static final class ProtocolFault extends RuntimeException {

    private static final long serialVersionUID = 1;

    ProtocolFault(String message) {
      super(message);
    }
  }
}
