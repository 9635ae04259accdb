package io.miso.redis.server;

import io.miso.node.engine.heap.Shortage;
import io.miso.node.engine.object.Listing;
import io.miso.node.operation.BusyException;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.security.NotAllowedException;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Turns the node's refusals into Redis errors. */
final class Refusals {
  private Refusals() {}

  static Reply reply(Refused refused, boolean isHeapFull) {
    if (refused.equals(Listing.CATCHING_UP)) {
      return new Reply.Failure("LOADING " + refused.message());
    }
    return error(refused, isHeapFull);
  }

  /** Returns the error for a failure of deferred work, or empty if the failure is not a refusal. */
  static Optional<Reply> reply(@Nullable Throwable failure, boolean isHeapFull) {
    Reason reason;
    if (failure instanceof NotAllowedException) {
      reason = Reason.NOT_ALLOWED;
    } else if (failure instanceof BusyException || failure instanceof UnavailableException) {
      reason = Reason.UNAVAILABLE;
    } else if (failure instanceof LimitException) {
      reason = Reason.LIMIT;
    } else if (failure instanceof UnsavedException || failure instanceof UnconfirmedException) {
      // TRYAGAIN would claim that nothing has changed.
      reason = Reason.INTERNAL;
    } else {
      return Optional.empty();
    }
    return Optional.of(
        error(new Refused(reason, "", String.valueOf(failure.getMessage())), isHeapFull));
  }

  private static Reply error(Refused refused, boolean isHeapFull) {
    String code = switch (refused.reason()) {
      case BUSY, LATE, UNAVAILABLE -> "TRYAGAIN ";
      case LIMIT -> isHeapFull || Shortage.isCauseOf(refused) ? "OOM " : "ERR ";
      case NOT_ALLOWED -> "NOPERM ";
      case WRONG_TYPE -> "WRONGTYPE ";
      case INVALID, OUT_OF_RANGE, RIGHTS, INTERNAL, CONDITION -> "ERR ";
    };
    byte[] bytes = refused.message().getBytes(StandardCharsets.UTF_8);
    return new Reply.Failure(code + new String(bytes, StandardCharsets.ISO_8859_1));
  }
}
