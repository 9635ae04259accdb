package io.miso.node.session.frame;

import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;

/** An error that ends a client's stream, usually a protocol violation. */
public final class SessionFault extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The cause, which determines the stream's status. */
  public enum Kind {
    INVALID,
    LIMIT,
    PROTOCOL,
    /** The caller lacks permission. */
    NOT_ALLOWED,
    SUPERSEDED,
    /** The node is shutting down; the client did nothing wrong. */
    LEAVING
  }

  private final Kind kind;

  public SessionFault(Kind kind, String message) {
    super(message, null, false, false);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /** An invalid field in one caller's operation. The stream continues. */
  public static final class FieldFault extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final String field;

    /**
     * Creates the exception.
     *
     * @param field the field's name in the protocol
     * @param message the message, without the field's name
     */
    public FieldFault(String field, String message) {
      super(message, null, false, false);
      this.field = field;
    }

    public Refused refused() {
      return new Refused(Reason.INVALID, field, String.valueOf(getMessage()));
    }
  }
}
