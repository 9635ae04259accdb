package io.miso.redis.command;

import io.miso.redis.resp.Reply;

/** Ends a command, and discards its whole transaction, including the other commands of an {@code EXEC}. */
public final class DiscardedException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final transient Reply reply;

  /**
   * Creates the exception.
   *
   * @param reply the reply to the client's command
   */
  public DiscardedException(Reply reply) {
    super("the transaction was discarded", null, false, false);
    this.reply = reply;
  }

  /** Returns the exception for a command, or for the {@code EXEC} around it. */
  public static DiscardedException of(Call call, String reason) {
    return of(call.isNested(), reason);
  }

  /** Returns the exception for an {@code EXEC}, or for a command outside a transaction. */
  public static DiscardedException of(boolean isExec, String reason) {
    String prefix = isExec ? "EXECABORT Transaction discarded because of: " : "ERR ";
    return new DiscardedException(new Reply.Failure(prefix + reason));
  }

  public Reply reply() {
    return reply;
  }
}
