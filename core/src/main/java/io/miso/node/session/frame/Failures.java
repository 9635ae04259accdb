package io.miso.node.session.frame;

import io.miso.crdt.TooLargeException;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.security.NotAllowedException;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts failures in the node to refusals for the client. */
public final class Failures {
  private static final Logger log = LoggerFactory.getLogger(Failures.class);

  private Failures() {}

  /** Returns true if the operation was applied despite the failure. */
  public static boolean isApplied(Throwable failure) {
    return cause(failure) instanceof UnsavedException;
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  public static Refused refused(Throwable failure) {
    Throwable cause = cause(failure);
    if (cause instanceof UnavailableException) {
      return new Refused(Reason.UNAVAILABLE, "", String.valueOf(cause.getMessage()));
    }
    if (cause instanceof UnsavedException || cause instanceof UnconfirmedException) {
      return new Refused(Reason.INTERNAL, "", String.valueOf(cause.getMessage()));
    }
    if (cause instanceof NotAllowedException) {
      return new Refused(Reason.NOT_ALLOWED, "", String.valueOf(cause.getMessage()));
    }
    if (cause instanceof LimitException || cause instanceof TooLargeException) {
      return new Refused(Reason.LIMIT, "", String.valueOf(cause.getMessage()));
    }
    log.error("internal error in a session operation", cause);
    return new Refused(Reason.INTERNAL, "", "internal error; see the node's log");
  }
}
