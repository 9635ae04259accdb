package io.miso.node.relay;

import io.miso.crdt.TooLargeException;
import io.miso.grpc.replication.v1.CallAnswer;
import io.miso.grpc.replication.v1.CallAnswer.Failure;
import io.miso.node.operation.BusyException;
import io.miso.node.operation.DeadlinePassedException;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.security.NotAllowedException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts the exceptions of calls. */
final class CallFailures {
  private static final Logger LOG = LoggerFactory.getLogger(CallFailures.class);

  private CallFailures() {}

  static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? cause(failure.getCause())
        : failure;
  }

  static RuntimeException of(Refused refused) {
    return switch (refused.reason()) {
      case BUSY -> new BusyException(refused.message());
      case LIMIT -> new LimitException(refused.message());
      case NOT_ALLOWED -> new NotAllowedException(refused.message());
      case LATE -> new DeadlinePassedException();
      default -> new UnavailableException(refused.message());
    };
  }

  static CallAnswer encode(Throwable failure) {
    Throwable cause = cause(failure);
    Failure kind = kindOf(cause);
    if (kind == null) {
      LOG.error("a relayed call failed because of an internal error", cause);
      return encode(new UnconfirmedException("internal error; see the primary's log"));
    }
    return CallAnswer.newBuilder()
        .setFailure(kind)
        .setMessage(String.valueOf(cause.getMessage()))
        .build();
  }

  private static @Nullable Failure kindOf(Throwable cause) {
    if (cause instanceof MisdirectedException) {
      return Failure.MISDIRECTED;
    } else if (cause instanceof UnavailableException) {
      return Failure.UNAVAILABLE;
    } else if (cause instanceof LimitException || cause instanceof TooLargeException) {
      return cause instanceof BusyException ? Failure.BUSY : Failure.LIMIT;
    } else if (cause instanceof NotAllowedException) {
      return Failure.NOT_ALLOWED;
    } else if (cause instanceof DeadlinePassedException) {
      return Failure.LATE;
    } else if (cause instanceof UnsavedException) {
      return Failure.UNSAVED;
    }
    return cause instanceof UnconfirmedException ? Failure.UNCONFIRMED : null;
  }

  /** Returns null if the call has a result. */
  static @Nullable RuntimeException decode(CallAnswer answer) {
    String message = answer.getMessage();
    return switch (answer.getFailure()) {
      case NONE -> null;
      case MISDIRECTED -> new MisdirectedException();
      case UNAVAILABLE -> new UnavailableException(message);
      case BUSY -> new BusyException(message);
      case LIMIT -> new LimitException(message);
      case NOT_ALLOWED -> new NotAllowedException(message);
      case LATE -> new DeadlinePassedException();
      case UNSAVED -> new UnsavedException(message);
      case UNCONFIRMED, UNRECOGNIZED -> new UnconfirmedException(message);
    };
  }
}
