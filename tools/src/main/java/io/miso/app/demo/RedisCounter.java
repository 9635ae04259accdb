package io.miso.app.demo;

import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Request;
import io.miso.app.terminal.UserFailure;
import io.miso.redis.resp.Reply;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.ToLongFunction;

/** The demo's counter, as a Redis client of one node sees it. */
final class RedisCounter implements CutDemo.Counter {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Address port;

  RedisCounter(Address port) {
    this.port = port;
  }

  @Override
  public void add(long amount) {
    call(Replies::number, "INCRBY", "total", amount);
  }

  @Override
  public long value() {
    return call(
        reply -> reply.equals(Reply.NULL) ? 0 : Long.parseLong(Replies.text(reply)),
        "GET",
        "total");
  }

  @Override
  public void close() {}

  private long call(ToLongFunction<Reply> result, Object... words) {
    try (RedisConnection node = RedisConnection.open(port, TIMEOUT)) {
      return result.applyAsLong(node.call(Request.of(words)));
    } catch (IOException
        | UncheckedIOException
        | Replies.UnexpectedReplyException
        | NumberFormatException e) {
      throw new UserFailure(words[0] + " failed on " + port + ": " + e.getMessage(), e);
    }
  }
}
